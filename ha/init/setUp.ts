import { spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { homedir } from "node:os";
import { basename, join, resolve } from "node:path";
import { Project } from "../plan/project";
import { WORKING_TREE } from "../plan/sources";
import { ask } from "../shared/ask";
import { messageOf } from "../shared/errors";
import { pulumi } from "../shared/pulumi";
import { selectedStack } from "../shared/stack";
import { clusterName, type InitOptions } from "./options";
import { addProject, checkDirectory, isOwnProject, pinSdks } from "./projectFiles";
import { checkStackFile } from "./stackFile";

const DEFAULT_STATE = "~/pulumi-state";

/** Puts the passphrase into the shell, and keeps it out of the shell's history. */
export const ENTER_PASSPHRASE = "read -rs PULUMI_CONFIG_PASSPHRASE; export PULUMI_CONFIG_PASSPHRASE";

/** A project and a stack that are still to be made. */
export interface SetUp {
  /** The stack's config file. */
  readonly file: string;
  /** Makes what is missing, so that a second run finishes an interrupted one. */
  run(): Promise<void>;
}

/** A place for Pulumi's state. */
interface Backend {
  readonly url: string;
  readonly directory?: string;
}

/** Checks and asks, and changes nothing. Undefined where `ha init` only writes the config, for which it needs no login. */
export async function planSetUp(options: InitOptions, siteName?: string): Promise<SetUp | undefined> {
  if (options.dryRun) return undefined;
  const project = new Project(WORKING_TREE);
  const isNew = project.file === undefined;
  if (options.configFile !== undefined || !(isNew || isOwnProject())) {
    if (options.state === undefined) return undefined;
    throw new Error(
      "--state has no effect with --config-file, or in a Pulumi project that ha init has not made. Next: start in an empty directory; or run pulumi login URL, and leave out --state",
    );
  }
  if (isNew) checkDirectory();
  if (options.stack !== undefined && !/^\w[\w./-]*$/.test(options.stack))
    throw new Error(
      `--stack "${options.stack}" is no name of a stack. Next: use letters, digits and hyphens`,
    );
  const login = await presentLogin();
  const stack =
    options.stack ??
    (isNew || login === undefined ? undefined : await selectedStack().catch(() => undefined)) ??
    clusterName(options, siteName, basename(process.cwd()));
  const file = join(project.directory, `Pulumi.${basename(stack)}.yaml`);
  checkStackFile(file);
  const backend = await chooseBackend(options, login, isNew);
  const run = async (): Promise<void> => {
    // First, as a run that finds the project does not ask again.
    if (backend) await logIn(backend, login, options);
    else process.stderr.write(`The state goes to ${login}.\n`);
    if (isNew) {
      pinSdks();
      process.stderr.write(addProject());
    }
    await attended(["stack", "select", "--create", stack], `the stack ${stack} was not created`, options);
    process.stderr.write(`The stack ${stack} is selected.\n`);
  };
  return { file, run };
}

/** The URL of a database may have a password. */
function shown(url: string): string {
  return url.replace(/\/\/[^/]*@/, "//").replace(/\?.*/, "");
}

async function presentLogin(): Promise<string | undefined> {
  const { code, output } = await pulumi(["whoami", "--json"]);
  return code === 0 ? shown((JSON.parse(output) as { url: string }).url) : undefined;
}

/** Undefined to keep the present login. */
async function chooseBackend(
  { state, yes }: InitOptions,
  login: string | undefined,
  isNew: boolean,
): Promise<Backend | undefined> {
  const fixed = process.env["PULUMI_BACKEND_URL"];
  if (fixed) {
    if (state === undefined || state === fixed) return login === undefined ? backendOf(fixed) : undefined;
    throw new Error(
      "--state differs from PULUMI_BACKEND_URL, which Pulumi prefers. Next: unset PULUMI_BACKEND_URL, or leave out --state",
    );
  }
  if (state !== undefined) return backendOf(state);
  const asks = process.stdin.isTTY && !yes;
  if (login !== undefined && !(asks && isNew)) return undefined;
  if (!asks)
    throw new Error(
      `Pulumi is not logged in, or can't reach its state. Next: add --state ${DEFAULT_STATE}, or --state with a URL such as s3://BUCKET`,
    );
  process.stderr.write(
    "Pulumi keeps its state in a directory, in a bucket (s3://BUCKET) or in Pulumi Cloud (https://api.pulumi.com).\n",
  );
  const answer = (await ask(`Where should the state go? [${login ?? DEFAULT_STATE}] `)).trim();
  return answer === "" && login !== undefined ? undefined : backendOf(answer || DEFAULT_STATE);
}

function backendOf(text: string): Backend {
  // Without metadata=skip, Pulumi keeps a second file beside each of the state (docs/operations/interrupted-up.md).
  const [, path = text, query = "?metadata=skip"] = /^file:\/\/([^?]*)(\?.*)?$/.exec(text) ?? [];
  if (/^\w+:\/\//.test(path)) return { url: text };
  // A bare word is more likely an answer such as "yes" or "cloud" than a directory.
  if (!/^(~$|~\/|[./])/.test(path))
    throw new Error(
      `the place "${text}" for the state is neither a URL nor a path. Next: write it like ${DEFAULT_STATE} or s3://BUCKET`,
    );
  const directory = resolve(path.replace(/^~/, () => homedir()));
  if (/[?#%]/.test(directory))
    throw new Error(
      `Pulumi would misread the ?, # or % in ${directory}. Next: name another directory by --state`,
    );
  return { url: `file://${directory}${query}`, directory };
}

async function logIn(
  { url, directory }: Backend,
  before: string | undefined,
  options: InitOptions,
): Promise<void> {
  if (directory !== undefined) makeDirectory(directory);
  await attended(["login", url], `Pulumi is not logged in to ${shown(url)}`, options);
  process.stderr.write(
    `The state goes to ${directory ?? shown(url)}. It will hold the cluster's keys, so back it up.\n`,
  );
  if (before !== undefined && before !== shown(url))
    process.stderr.write(`This login holds for your other Pulumi projects too. It was ${before} before.\n`);
}

function makeDirectory(directory: string): void {
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw new Error(
      `the state's directory can't be made (${messageOf(error)}). Next: name another by --state`,
      { cause: error },
    );
  }
}

/** Runs a pulumi command, on the terminal if there is one, where it may ask for a passphrase or a token. */
async function attended(args: readonly string[], seen: string, { yes }: InitOptions): Promise<void> {
  const { code, errors } =
    process.stdin.isTTY && !yes
      ? { code: spawnSync("pulumi", args, { stdio: "inherit" }).status, errors: "" }
      : await pulumi(args);
  if (code === 0) return;
  const cause = errors.trim() || "Pulumi was interrupted, or has said why above";
  const cure = cause.includes("passphrase") ? `${ENTER_PASSPHRASE} (type the passphrase), then ` : "";
  throw new Error(`${seen}: ${cause}. Next: ${cure}run the same ha init again, which finishes the rest`);
}
