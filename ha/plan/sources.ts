/** Where the files of a project come from: the directory, a revision of git, or an earlier copy of one file. */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { posix, relative } from "node:path";

/** The files of a project, by paths that are relative to its directory. */
export interface Source {
  /** Undefined if there is no such file. */
  read(file: string): string | undefined;
  list(directory: string): string[];
}

export const WORKING_TREE: Source = {
  read: (file) => (existsSync(file) ? textOf(readFileSync(file)) : undefined),
  list: (directory) => (existsSync(directory) ? readdirSync(directory) : []),
};

/** The working tree, with another text for one file. */
export function withCopy(file: string, copy: string): Source {
  return { ...WORKING_TREE, read: (path) => WORKING_TREE.read(path === file ? copy : path) };
}

/** The project as a revision has it. @throws if git does not know the revision */
export function revision(name: string): Source {
  const found = git("rev-parse", "--verify", "--end-of-options", `${name}^{commit}`);
  if (!found.ok)
    throw new Error(
      `${whyUnknown(name, found.errors)}, or name an earlier copy of the stack's file: ha --stack NAME plan --base FILE`,
    );
  const commit = found.output.trim();
  const at = (path: string): string => `${commit}:./${relative(".", path)}`;
  const list = (directory: string): string[] =>
    git("ls-tree", "-z", "--name-only", "--full-tree", at(directory)).output.split("\0");
  return {
    list,
    read: (file) => {
      if (!list(posix.dirname(file)).includes(posix.basename(file))) return undefined;
      const { ok, bytes, errors } = git("cat-file", "blob", at(file));
      if (!ok) throw new Error(`git can't read ${file} of ${name}: ${errors}. Next: git fetch`);
      return textOf(bytes);
    },
  };
}

/** Why git does not know a revision, and what to do. */
function whyUnknown(name: string, errors: string): string {
  const seen = `the base ${name} is no file, and no revision of git`;
  if (!git("--version").ok) return `${seen}: ${errors}. Likely cause: it is not installed. Next: install git`;
  const commit = "commit the config as the last pulumi up ran it";
  if (!git("rev-parse", "--git-dir").ok)
    return `${seen}: ${errors}. Likely cause: the project is in no repository. Next: git init, and ${commit}`;
  if (!git("rev-parse", "--verify", "HEAD").ok)
    return `${seen}: this branch has no commit yet. Likely cause: a new repository. Next: ${commit}`;
  return `${seen}: ${errors}. Likely cause: a typing error, or a clone without that commit. Next: git fetch`;
}

/** Pulumi's parser of YAML, unlike ours, takes a lone CR for a line end, and reads UTF-16 after a byte order mark. */
function textOf(bytes: Buffer): string {
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[bytes.toString("hex", 0, 2)] ?? "utf-8";
  return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, "\n");
}

/** Runs git in the project's directory. */
export function git(...args: string[]): { ok: boolean; output: string; bytes: Buffer; errors: string } {
  const { status, stdout, stderr, error } = spawnSync("git", args, { maxBuffer: Infinity });
  if (error)
    return { ok: false, output: "", bytes: Buffer.of(), errors: `git can't be started (${error.message})` };
  return { ok: status === 0, output: stdout.toString(), bytes: stdout, errors: stderr.toString().trim() };
}
