import ts from "typescript";

/** Types of a release as text that compiles without its source: exported types by their names, all others spelled out. */
export class TypeText {
  constructor(
    private readonly checker: ts.TypeChecker,
    private readonly names: ReadonlyMap<ts.Type, string>,
  ) {}

  /** The exported name of a type, if it has one. */
  nameOf(type: ts.Type): string | undefined {
    return this.names.get(type);
  }

  /** Whether the package declares this type as a group of members. */
  isGroup(type: ts.Type): boolean {
    if (type.isIntersection()) return type.types.every((part) => this.isGroup(part));
    if (!(type.flags & ts.TypeFlags.Object) || this.checker.isArrayLikeType(type)) return false;
    return !isForeign(type) && type.getCallSignatures().length === 0;
  }

  /** Members that a program can reach, without those inherited from other packages. */
  members(type: ts.Type): { name: string; type: ts.Type; optional: boolean }[] {
    const hidden = ts.ModifierFlags.Private | ts.ModifierFlags.Protected;
    return type
      .getProperties()
      .filter(
        ({ valueDeclaration: at }) => !at || !(ts.getCombinedModifierFlags(at) & hidden || isLibrary(at)),
      )
      .map((symbol) => ({
        name: symbol.name,
        type: this.checker.getTypeOfSymbol(symbol),
        optional: (symbol.flags & ts.SymbolFlags.Optional) !== 0,
      }));
  }

  /** `wide`: for a value that the program reads, "string" in place of today's strings, as a later release may have more or others. */
  of(type: ts.Type, wide: boolean): string {
    return this.nameOf(type) ?? this.spelled(type, wide);
  }

  /** As `of`, but without the type's own name. */
  spelled(type: ts.Type, wide: boolean): string {
    const { checker } = this;
    const inner = (part: ts.Type): string => this.of(part, wide);
    if (type.aliasSymbol?.name === "Output") return `pulumi.Output<${inner(type.aliasTypeArguments![0]!)}>`;
    if (type.isUnion()) {
      const defined = checker.getNonNullableType(type);
      if (defined !== type && this.nameOf(defined)) return `${inner(defined)} | undefined`;
      const input = type.types.find((part) => part.getSymbol()?.name === "OutputInstance");
      const parts = input
        ? [
            `pulumi.Input<${inner(checker.getTypeArguments(input as ts.TypeReference)[0]!)}>`,
            ...(defined === type ? [] : ["undefined"]),
          ]
        : type.types.map(inner);
      return [...new Set(parts)].join(" | ").replace("false | true", "boolean");
    }
    if (checker.isArrayType(type) || checker.isTupleType(type)) return this.list(type, wide);
    if (this.isGroup(type)) {
      const members = this.members(type).map(
        ({ name, type: of, optional }) =>
          `${keyText(name)}${optional ? "?" : ""}: ${inner(optional ? checker.getNonNullableType(of) : of)}`,
      );
      const any = type.getStringIndexType();
      return `{ ${[...members, ...(any ? [`[key: string]: ${inner(any)}`] : [])].join("; ")} }`;
    }
    if (type.isIntersection()) return type.types.map(inner).join(" & ");
    const [call] = type.getCallSignatures();
    if (call) {
      const parameters = call.parameters.map(
        (one) => `${one.name}: ${this.of(checker.getTypeOfSymbol(one), !wide)}`,
      );
      return `((${parameters.join(", ")}) => ${inner(call.getReturnType())})`;
    }
    if (type.flags & ts.TypeFlags.Object) {
      const given = checker.getTypeArguments(type as ts.TypeReference);
      const count = (type as Partial<ts.TypeReference>).target?.typeParameters?.length ?? 0;
      const parameters = count > 0 ? `<${given.slice(0, count).map(inner).join(", ")}>` : "";
      return foreignName(type.symbol) + parameters;
    }
    return checker.typeToString(wide ? checker.getBaseTypeOfLiteralType(type) : type);
  }

  private list(type: ts.Type, wide: boolean): string {
    const { checker } = this;
    const items = checker.getTypeArguments(type as ts.TypeReference).map((item) => this.of(item, wide));
    const item = [...new Set(items)].join(" | ");
    const list = /^[\w.]+$/.test(item) ? `${item}[]` : `(${item})[]`;
    return type.getProperty("push") ? list : `readonly ${list}`;
  }
}

/** A member's name as the key of an object. */
export function keyText(name: string): string {
  return /^\w+$/.test(name) ? name : JSON.stringify(name);
}

function isLibrary(node: ts.Node): boolean {
  return node.getSourceFile().fileName.includes("/node_modules/");
}

/** A class or interface of another package. Mapped types, such as zod's, only pass on the package's own members. */
function isForeign(type: ts.Type): boolean {
  const symbol = type.getSymbol();
  if (!symbol || !(symbol.flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface))) return false;
  return symbol.declarations?.some(isLibrary) === true;
}

/** Name of such a type in a program that imports `pulumi`, `command` and `kubernetes`. */
function foreignName(symbol: ts.Symbol): string {
  const declaration = symbol.declarations![0]!;
  const file = declaration.getSourceFile().fileName;
  if (file.includes("@pulumi/pulumi/asset/")) return `pulumi.asset.${symbol.name}`;
  if (file.includes("@pulumi/pulumi/")) return `pulumi.${symbol.name}`;
  const [, provider, path = ""] = /@pulumi\/(\w+)\/(.*)\.d\.ts$/.exec(file) ?? [];
  if (provider === undefined) return symbol.name;
  const namespaces = path.split("/").slice(0, path.startsWith("types/") ? undefined : -1);
  const within: string[] = [];
  for (let node = declaration.parent; !ts.isSourceFile(node); node = node.parent)
    if (ts.isModuleDeclaration(node)) within.unshift(node.name.text);
  return [provider, ...namespaces, ...within, symbol.name].join(".");
}
