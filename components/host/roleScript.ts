import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { changingId } from "./changingId";
import { renderScript, sha256, type ScriptParts } from "./script";

/** Definition of a function `phase_NAME` in any of bash's forms, as programs bring shell files of their own. */
const PHASE_FUNCTION = /^[ \t]*(?:function[ \t]+)?phase_([\w-]+)\s*[({]/gm;

/** Arguments of {@link RoleScript}. */
export interface RoleScriptArgs extends ScriptParts {
  /** Whether state and preview have only the checksum of each shell file; by default its text. Pulumi writes the whole state after every step. */
  readonly shellAsChecksums?: boolean;
}

/**
 * The script of one role, kept once in the state, so that a preview shows its changed lines once
 * and each host of the role carries only its hash.
 */
export class RoleScript extends pulumi.ComponentResource {
  /** Name of the role and of the script's file on the hosts. */
  readonly role: string;
  /** The whole script. */
  readonly text: string;
  /** sha256 of the script, in hex. */
  readonly sha256: string;
  private readonly phases: ReadonlySet<string>;
  private readonly scriptName: string;
  private file?: pulumi.asset.FileAsset;
  private edit?: pulumi.Output<string>;

  constructor(name: string, args: RoleScriptArgs, opts?: pulumi.ComponentResourceOptions) {
    super(
      "ha-kubernetes:index:RoleScript",
      name,
      { ...args.variables, files: args.files ?? {}, shell: shellByName(args) },
      opts,
    );
    this.scriptName = name;
    this.role = args.role;
    this.text = renderScript(args);
    this.sha256 = sha256(this.text);
    this.phases = new Set(Array.from(this.text.matchAll(PHASE_FUNCTION), ([, name = ""]) => name));
    this.registerOutputs({ sha256: this.sha256 });
  }

  /** Fails unless the script has function `phase_PHASE`. */
  require(phase: string): void {
    if (!this.phases.has(phase)) throw new Error(`the script of role ${this.role} has no phase ${phase}`);
  }

  /**
   * The script as a file to copy: the state then holds its path and hash, not its text once per host.
   * The file is in the project's cache folder, named by its hash; it holds no secret.
   */
  asset(): pulumi.asset.FileAsset {
    this.file ??= this.writeFile();
    return this.file;
  }

  /** An id that is new after each change of the script. With it, a phase that has failed half-way also runs when the edit is taken back. */
  editId(): pulumi.Output<string> {
    this.edit ??= changingId(`${this.scriptName}-edit`, { script: this.sha256 }, { parent: this });
    // The mocks of a program's tests need not answer with a result.
    return this.edit.apply((id?: string) => id ?? "");
  }

  private writeFile(): pulumi.asset.FileAsset {
    const folder = join(process.cwd(), "node_modules", ".cache", "ha-kubernetes");
    const path = join(folder, `${this.role}-${this.sha256.slice(0, 16)}.sh`);
    mkdirSync(folder, { recursive: true });
    writeFileSync(`${path}.${process.pid}`, this.text);
    renameSync(`${path}.${process.pid}`, path);
    return new pulumi.asset.FileAsset(path);
  }
}

/** The shell files, each under the name of its first function, by which a preview shows its changes. */
function shellByName({ shell, shellAsChecksums = false }: RoleScriptArgs): Record<string, string> {
  return Object.fromEntries(
    shell.map((text, i) => [
      /^(\w+)\(\) \{/m.exec(text)?.[1] ?? `part${i}`,
      shellAsChecksums ? sha256(text) : text,
    ]),
  );
}
