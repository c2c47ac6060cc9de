import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { Option, type Command } from "commander";
import { allHosts } from "../../components/spec/hosts/roles";
import type { Role } from "../../components/spec/types";
import { messageOf } from "../shared/errors";
import type { StackSelection } from "../shared/stack";
import { table } from "../shared/table";
import { Previews, type Subject } from "./previews";
import { Project, stackOf } from "./project";
import { asComments, asText, exitCodeOf } from "./report";
import { parsed, review, sameCluster, type Reading, type Review } from "./review";
import { settingDifferences } from "./settings";
import { revision, withCopy, WORKING_TREE } from "./sources";

interface Options extends StackSelection {
  readonly base: string;
  readonly compare?: string;
  readonly preview?: boolean;
  readonly policyPack?: string;
  readonly out?: string;
}

/** Adds `ha plan`, which tells what an edit of the config will do. */
export function addPlan(program: Command): void {
  program
    .command("plan")
    .description("say what pulumi up will do with an edit of the config, or how two stacks differ")
    .option(
      "--base <revision|file>",
      "the config before the edit: a revision of git, or a copy of the stack's file",
      "HEAD",
    )
    .option("--preview", "run pulumi preview too, for the changed resources")
    .addOption(
      new Option("--policy-pack <directory>", "check these previews by a policy pack").implies({
        preview: true,
      }),
    )
    .option("--out <directory>", "also write comments for a pull request there, and the full diffs")
    .addOption(
      new Option(
        "--compare <stack>",
        "instead, list the settings in which that stack differs from --stack",
      ).conflicts(["base", "preview", "policyPack", "out"]),
    )
    .addHelpText(
      "after",
      `
Reads only the files: it needs no state, passphrase or host, and lists what only the running cluster can tell.
Without --stack it takes every stack of the project. With --preview, stacks that PULUMI_BACKEND_URL has are compared with their state.
Exit codes: 0 fine, 1 warnings, 2 refused, 3 unknown.

Examples:
  $ ha plan
  $ ha --stack prod plan --base origin/main
  $ ha --stack prod plan --compare dev`,
    )
    .action(async (_, command: Command) => {
      const options = command.optsWithGlobals<Options>();
      const project = new Project(WORKING_TREE);
      if (project.file === undefined)
        throw new Error("there is no Pulumi.yaml here. Next: run ha in the project's directory");
      if (options.compare === undefined) process.exitCode = await plan(project, options);
      else process.stdout.write(compare(project, options, options.compare));
    });
}

/** Prints the report; returns the exit code. */
async function plan(project: Project, options: Options): Promise<number> {
  const { base, out, preview, policyPack } = options;
  if (out !== undefined) {
    mkdirSync(out, { recursive: true });
    for (const file of readdirSync(out)) if (/^comment-\d+\.md$/.test(file)) rmSync(join(out, file));
  }
  const found = reviewsOf(project, options);
  const previews = preview ? new Previews(project.directory, out, policyPack) : undefined;
  try {
    const reviews: Review[] = [];
    for (const [one, subject] of found)
      reviews.push(previews && subject ? await previews.add(one, subject) : one);
    process.stdout.write(asText(reviews, base));
    if (out !== undefined)
      for (const [i, text] of asComments(reviews, base).entries())
        writeFileSync(join(out, `comment-${String(i + 1).padStart(3, "0")}.md`), text);
    return exitCodeOf(reviews);
  } finally {
    previews?.close();
  }
}

function reviewsOf(project: Project, options: Options): [Review, Subject | undefined][] {
  const selected = selection(project, options);
  const isCopy = existsSync(options.base) && statSync(options.base).isFile();
  if (isCopy && !selected)
    throw new Error(`${options.base} is the base of one stack. Next: name that stack by --stack NAME`);
  const earlier = new Project(
    isCopy && selected ? withCopy(selected[1], options.base) : revision(options.base),
  );
  const [now, before] = [project.stacks(), earlier.stacks()];
  const gone = new Map([...before].filter(([name]) => !now.has(name)));
  if (now.size + gone.size === 0 && !selected)
    throw new Error("the project has no file Pulumi.STACK.yaml. Next: ha init");
  const reviews = [...(selected ? [selected] : now)].map(([stack, file]): [Review, Subject | undefined] => {
    const head = reading(project, file);
    const own = reading(earlier, isCopy || options.configFile ? file : (before.get(stack) ?? file));
    const renamed = own ? undefined : [...gone].find(([, old]) => sameCluster(reading(earlier, old), head));
    const base = renamed ? reading(earlier, renamed[1]) : own;
    let made = review(stack, base, head);
    if (renamed) {
      gone.delete(renamed[0]);
      const warning =
        `the stack was called ${renamed[0]}. Pulumi keeps the state by that name, so up would take the cluster for a new one. ` +
        `Next: before this edit is applied: pulumi stack rename --stack ${renamed[0]} ${stack}`;
      made = { ...made, summary: `renamed, ${made.summary}`, warnings: [warning, ...(made.warnings ?? [])] };
    }
    const usable = head && !(head instanceof Error);
    if (isCopy && usable && Object.keys(project.shared()).length > 0) {
      const warning =
        `the shared settings in ${project.file} were not compared: ${options.base} replaces only the stack's file, so an edit of them is missed. ` +
        `Next: compare with a revision of git, which has both files: ha --stack ${stack} plan --base REVISION`;
      made = { ...made, warnings: [warning, ...(made.warnings ?? [])] };
    }
    return [made, usable ? { file, head, base: base instanceof Error ? undefined : base } : undefined];
  });
  const deleted = selected ? [] : [...gone.keys()];
  return [
    ...reviews,
    ...deleted.map((stack): [Review, undefined] => [review(stack, undefined, undefined), undefined]),
  ];
}

/** Name and file of the stack that the command line names, if it names one. */
function selection(project: Project, { stack, configFile }: StackSelection): [string, string] | undefined {
  const name = stack === undefined ? configFile && stackOf(configFile) : basename(stack);
  if (name === undefined) return undefined;
  const stacks = project.stacks();
  const file = configFile ?? stacks.get(name);
  if (file === undefined || !existsSync(file))
    throw new Error(
      `there is no file ${file ?? `Pulumi.${name}.yaml`}. Next: name one of the project's stacks: ${[...stacks.keys()].join(", ")}`,
    );
  return [name, file];
}

function reading(project: Project, file: string): Reading {
  try {
    return project.read(file);
  } catch (error) {
    return new Error(messageOf(error));
  }
}

const ROLES: Record<Role, string> = {
  master: "control plane nodes",
  etcd: "etcd hosts",
  worker: "workers",
  loadbalancer: "load balancers",
};

/** The table of the settings in which two stacks differ. Their hosts are other machines, and are only counted. */
function compare(project: Project, options: StackSelection, other: string): string {
  const side = (stack: StackSelection): { name: string; cluster: unknown; roles: Role[] } => {
    const [name, file] = selection(project, stack) ?? [];
    if (name === undefined || file === undefined)
      throw new Error(`--compare needs two stacks. Next: ha --stack NAME plan --compare ${other}`);
    const written = project.read(file);
    if (written?.cluster === undefined)
      throw new Error(
        `${file} has no readable key ha-kubernetes:cluster. Next: pulumi config --stack ${name}`,
      );
    try {
      const roles = allHosts(parsed(written, {})).flatMap(({ role, otherRoles = [] }) => [
        role,
        ...otherRoles,
      ]);
      return { name, cluster: written.cluster, roles };
    } catch (error) {
      throw new Error(`${file}: ${messageOf(error)}`, { cause: error });
    }
  };
  const [left, right] = [side({ stack: other }), side(options)];
  const counts = Object.entries(ROLES).map(([role, title]) => [
    title,
    ...[left, right].map(({ roles }) => String(roles.filter((one) => one === role).length)),
  ]);
  return table([
    ["SETTING", left.name, right.name],
    ...settingDifferences(left.cluster, right.cluster),
    ...counts.filter(([, one, another]) => one !== another),
  ]);
}
