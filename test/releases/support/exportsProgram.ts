import { join } from "node:path";
import ts from "typescript";
import { keyText, TypeText } from "./typeText";

/** Only `parseCluster` makes this type. Programs read it and pass it on, also where a part of it would do, so it may gain members. */
const PARSED = "ha.ClusterSpec";

/**
 * Writes a program that uses all that `components/index.ts` of a release exports. It calls every function, constructor and method with every
 * argument, reads every member of every result, and writes out every type that is an argument.
 */
export function exportsProgram(root: string): string {
  const entry = join(root, "components", "index.ts");
  const { options } = ts.parseJsonConfigFileContent(
    ts.readConfigFile(join(root, "tsconfig.json"), (file) => ts.sys.readFile(file)).config,
    ts.sys,
    root,
  );
  const program = ts.createProgram([entry], options);
  const checker = program.getTypeChecker();
  const exported = checker
    .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(entry)!)!)
    .map((symbol) => ({
      name: `ha.${symbol.name}`,
      symbol: symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol,
    }))
    .sort((a, b) => a.name.localeCompare(b.name, "en"));
  const types = exported
    .filter(({ symbol }) => symbol.flags & ts.SymbolFlags.Type)
    .map(({ name, symbol }) => ({ name, type: checker.getDeclaredTypeOfSymbol(symbol) }));
  const text = new TypeText(checker, new Map(types.map(({ type, name }) => [type, name])));
  const uses = new Uses(checker, text, types.find(({ name }) => name === PARSED)!.type);
  const lines = [
    ...exported
      .filter(({ symbol }) => symbol.flags & ts.SymbolFlags.Value)
      .flatMap(({ name, symbol }) => uses.read(name, checker.getTypeOfSymbol(symbol))),
    ...types.flatMap(({ name, type }) => uses.readType(name, type)),
    ...uses.writeArguments(),
  ];
  const body = lines.join("\n");
  const packages = ["command", "kubernetes", "pulumi", "random", "tls"].filter((name) =>
    new RegExp(`[ <(]${name}\\.`).test(body),
  );
  return [
    ...packages.map((name) => `import type * as ${name} from "@pulumi/${name}";`),
    'import * as ha from "../../../components";',
    'import { a, use } from "../support/use";\n',
    `${body}\n`,
  ].join("\n");
}

/** Statements of that program. */
class Uses {
  /** Exported types that a program passes to the package. */
  private readonly passed = new Set<ts.Type>();

  constructor(
    private readonly checker: ts.TypeChecker,
    private readonly text: TypeText,
    private readonly parsed: ts.Type,
  ) {}

  /** Calls a function or a class, or reads a value. */
  read(expression: string, type: ts.Type): string[] {
    const constructors = type.getConstructSignatures();
    const calls = type.getCallSignatures();
    if (constructors.length + calls.length === 0) {
      const optional = this.text.nameOf(type) ? [] : this.readOptional(expression, type);
      return [`use<${this.text.of(type, true)}>(${expression});`, ...optional];
    }
    const declaration = type.getSymbol()?.valueDeclaration;
    if (declaration && ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Abstract)
      return [`use(${expression});`];
    const call = (prefix: string) => (signature: ts.Signature) => {
      const given = signature.parameters.map((one) => this.write(this.checker.getTypeOfSymbol(one)));
      return this.read(`${prefix}${expression}(${given.join(", ")})`, signature.getReturnType());
    };
    return [...constructors.flatMap(call("new ")), ...calls.flatMap(call(""))];
  }

  /** Reads all members of an exported type. A union of words keeps each of them. */
  readType(name: string, type: ts.Type): string[] {
    const value = `a<${name}>()`;
    if (!this.text.isGroup(type)) return [`use<${name}>(a<${this.text.spelled(type, false)}>());`];
    if (type.isClass()) {
      const bases = (type.getBaseTypes() ?? []).map((base) => `use<${this.text.of(base, true)}>(${value});`);
      const members = this.text.members(type);
      return [...bases, ...members.flatMap((one) => this.read(`${value}.${one.name}`, one.type))];
    }
    // A program writes arguments. A required one may become optional, or take more types.
    if (/(Args|Options)$/.test(name)) {
      this.passed.add(type);
      return [];
    }
    return [`use<${this.text.spelled(type, true)}>(${value});`, ...this.readOptional(value, type)];
  }

  /** Writes each passed type as a literal, in which the compiler refuses unknown members. The set grows meanwhile. */
  writeArguments(): string[] {
    const lines: string[] = [];
    for (const type of this.passed) lines.push(`use<${this.text.nameOf(type)}>(${this.literal(type)});`);
    return lines.sort();
  }

  /** A type without an optional member is assignable to one with it, so each is read by its name. */
  private readOptional(expression: string, type: ts.Type): string[] {
    const paths = this.optionalPaths(type).map((path) => `x${path}`);
    return paths.length > 0 ? [`[${expression}].map((x) => [${paths.join(", ")}]);`] : [];
  }

  private optionalPaths(type: ts.Type): string[] {
    const within = (part: ts.Type): string[] => {
      const defined = this.checker.getNonNullableType(part);
      return this.text.nameOf(defined) ? [] : this.optionalPaths(defined);
    };
    if (this.checker.isArrayType(type))
      return within(type.getNumberIndexType()!).map((path) => `?.[0]${path}`);
    if (!this.text.isGroup(type)) return [];
    return this.text.members(type).flatMap(({ name, type: of, optional }) => {
      const step = keyText(name) === name ? `?.${name}` : `?.[${keyText(name)}]`;
      const below = within(of).map((path) => step + path);
      return optional && below.length === 0 ? [step] : below;
    });
  }

  /** A value of a type that the program passes to the package. */
  private write(type: ts.Type): string {
    const defined = this.checker.getNonNullableType(type);
    const name = this.text.nameOf(defined);
    if (this.text.isGroup(defined) && !defined.isClass() && name !== PARSED) {
      if (name !== undefined) this.passed.add(defined);
      else if (defined === type && this.checker.isTypeAssignableTo(this.parsed, type))
        return `a<${PARSED}>()`;
      else if (!defined.getStringIndexType())
        return `${defined === type ? "" : "a<{} | undefined>() && "}${this.literal(defined)}`;
    }
    if (this.checker.isArrayType(defined)) this.write(defined.getNumberIndexType()!);
    return `a<${this.text.of(type, false)}>()`;
  }

  private literal(type: ts.Type): string {
    if (type.getStringIndexType()) return `a<${this.text.spelled(type, false)}>()`;
    const members = this.text.members(type).map((one) => `${keyText(one.name)}: ${this.write(one.type)}`);
    return `{ ${members.join(", ")} }`;
  }
}
