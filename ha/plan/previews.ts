/** Adds what only `pulumi preview` knows to a review: the changed resources, and the findings of policies. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { stringify } from "yaml";
import { CLUSTER_KEY, isMap, SHARED_KEY } from "../../components/stack/sharedSettings";
import { pulumi } from "../shared/pulumi";
import { changedResources, fromEvents, inputsOf, type Events } from "./events";
import { hasSecret, type Written } from "./project";
import { parsed, type Review } from "./review";
import { git } from "./sources";

/** What to preview. */
export interface Subject {
  readonly file: string;
  readonly head: Written;
  readonly base: Written | undefined;
}

type Preview = Events & { readonly output: string };

/** Previews of a project's stacks. Call {@link close} afterwards. */
export class Previews {
  private stored?: readonly string[];
  private readonly work = mkdtempSync(join(tmpdir(), "ha-plan-"));
  /** An empty stack in a backend of its own. */
  private readonly scratch = `preview-${process.pid}`;
  private readonly env = {
    PULUMI_BACKEND_URL: `file://${this.work}`,
    PULUMI_CONFIG_PASSPHRASE: "preview",
    PULUMI_CONFIG_PASSPHRASE_FILE: undefined,
  };

  /**
   * @param stackDirectory where Pulumi keeps the files of stacks
   * @param out directory for the full output and diff of each stack
   */
  constructor(
    private readonly stackDirectory: string,
    private readonly out: string | undefined,
    private readonly policyPack: string | undefined,
  ) {}

  close(): void {
    rmSync(this.work, { recursive: true, force: true });
  }

  /** The review with the preview of its stack: against the state if the backend has that stack, else against the base's preview. */
  async add(review: Review, { file, head, base }: Subject): Promise<Review> {
    const { stack } = review;
    const pack = this.policyPack === undefined ? [] : ["--policy-pack", this.policyPack];
    this.stored ??= process.env["PULUMI_BACKEND_URL"] ? await storedStacks() : [];
    if (this.stored.includes(stack)) {
      const preview = await this.preview(["--stack", stack, "--config-file", file, ...pack], {});
      const basis = "Compared with the state after the last pulumi up.";
      return this.joined(review, preview, { ...changedResources(preview.steps), basis });
    }
    if (review.refusals?.length) return review;
    const obstacle = whyNotFromNothing(head);
    if (obstacle !== undefined) {
      const warning = `not checked are resources and policies: without the state, ${obstacle}`;
      return { ...review, warnings: [...(review.warnings ?? []), warning] };
    }
    const after = await this.fromNothing(head, pack);
    const same = base && isDeepStrictEqual(base.values, head.values);
    const before = same
      ? after
      : base && after.ok && whyNotFromNothing(base) === undefined
        ? await this.ofBase(namedLike(head, base), after.advice.length > 0 ? pack : [])
        : undefined;
    // Its secrets were left out on purpose.
    const preview = {
      ...after,
      warnings: after.warnings.filter((text) => !text.includes("config set --secret")),
    };
    if (!before?.ok) {
      const basis = "Compared with an empty state.";
      return this.joined(review, preview, { ...changedResources(after.steps), lines: [], basis });
    }
    this.attach(`${stack}.diff`, () => this.diff(before, after));
    const basis =
      "Without the state: both configs were previewed as new clusters, by the same program. Values that only up knows, and secrets, are not compared.";
    return this.joined(
      review,
      preview,
      { ...changedResources(after.steps, before.steps), basis },
      before.advice,
    );
  }

  /** The base may break a mandatory policy, which the edit mends. Its resources are still needed then. */
  private async ofBase(base: Written, pack: readonly string[]): Promise<Preview> {
    const preview = await this.fromNothing(base, pack);
    return preview.violations.length > 0 ? this.fromNothing(base, []) : preview;
  }

  private joined(
    review: Review,
    preview: Preview,
    resources: NonNullable<Review["resources"]>,
    oldAdvice: readonly string[] = [],
  ): Review {
    this.attach(`${review.stack}.txt`, () => preview.output);
    const { refusals = [], warnings = [], known = [] } = review;
    const told = [...preview.errors, ...preview.violations];
    // The CLI's own errors are no events.
    const causes = told.length > 0 ? told : preview.output.trim().split("\n").slice(-10).join("\n");
    return {
      ...review,
      refusals: preview.ok ? refusals : refusals.concat(causes || "pulumi preview failed without a word"),
      warnings: [...new Set([...warnings, ...preview.warnings.filter((text) => !known.includes(text))])],
      policies: preview.advice.filter((text) => !oldAdvice.includes(text)),
      known: [...known, ...preview.advice.filter((text) => oldAdvice.includes(text))],
      resources: preview.ok ? resources : { summary: "preview failed", basis: resources.basis, lines: [] },
    };
  }

  private async fromNothing({ values }: Written, options: readonly string[]): Promise<Preview> {
    if (!existsSync(join(this.work, ".pulumi"))) {
      const { code, errors } = await pulumi(["stack", "init", this.scratch, "--no-select"], "", this.env);
      // `stack init` has no --config-file.
      for (const ending of ["yaml", "yml"])
        rmSync(join(this.stackDirectory, `Pulumi.${this.scratch}.${ending}`), { force: true });
      if (code !== 0)
        throw new Error(`pulumi can't make an empty stack: ${errors.trim()}. Next: pulumi about`);
    }
    const plain = Object.entries(values).filter(([, value]) => !hasSecret(value));
    const config = Object.fromEntries(plain);
    // A stack's value replaces the project's, so the base gets its own shared settings.
    config[SHARED_KEY] ??= {};
    const file = join(this.work, "config.yaml");
    writeFileSync(file, JSON.stringify({ config }));
    return this.preview(["--stack", this.scratch, "--config-file", file, ...options], this.env);
  }

  private async preview(options: readonly string[], env: NodeJS.ProcessEnv): Promise<Preview> {
    const log = join(this.work, "events");
    writeFileSync(log, "");
    // Unlike --json, the event log has the findings of policies. The CLI hides its option without this variable.
    const args = ["preview", "--diff", "--color", "never", "--event-log", log, ...options];
    const { code, output, errors } = await pulumi(args, "", { ...env, PULUMI_DEBUG_COMMANDS: "true" });
    return { ...fromEvents(readFileSync(log, "utf8"), code === 0), output: output + errors };
  }

  private diff(before: Events, after: Events): string {
    const directory = join(this.work, "inputs");
    mkdirSync(directory, { recursive: true });
    for (const [name, { steps }] of Object.entries({ before, after }))
      writeFileSync(
        join(directory, name),
        stringify(inputsOf(steps), { lineWidth: 0, sortMapEntries: true }),
      );
    const { output, errors } = git(
      "-C",
      directory,
      "diff",
      "--no-index",
      "--no-color",
      "--no-ext-diff",
      "before",
      "after",
    );
    return output + errors;
  }

  private attach(name: string, text: () => string): void {
    if (this.out !== undefined) writeFileSync(join(this.out, basename(name)), text());
  }
}

/** The resources of a renamed cluster keep their names, which two previews of new clusters would not show. */
function namedLike({ cluster }: Written, base: Written): Written {
  const own = base.values[CLUSTER_KEY];
  if (!isMap(own) || !isMap(cluster)) return base;
  return { ...base, values: { ...base.values, [CLUSTER_KEY]: { ...own, name: cluster["name"] } } };
}

/** Why a config can't be previewed in an empty stack; undefined if it can. */
function whyNotFromNothing(written: Written): string | undefined {
  if (written.imports) return "the config that the stack imports from Pulumi ESC can't be read";
  if (hasSecret(written.values[CLUSTER_KEY])) return `the encrypted parts of ${CLUSTER_KEY} can't be read`;
  try {
    if (written.cluster !== undefined) parsed(written, undefined);
    return undefined;
  } catch {
    // A running cluster may have counts of hosts that a new one may not, such as four control plane nodes.
    return "Pulumi takes the cluster for new, and no new one may have this config";
  }
}

/** Names of the backend's stacks. */
async function storedStacks(): Promise<string[]> {
  const { code, output, errors } = await pulumi(["stack", "ls", "--json"]);
  if (code !== 0)
    throw new Error(
      `the stacks of PULUMI_BACKEND_URL can't be listed: ${errors.trim()}. Likely cause: its keys are missing or wrong, or it can't be reached from here. ` +
        "Next: pulumi stack ls, with the same variables",
    );
  return (JSON.parse(output) as { name: string }[]).map(({ name }) => basename(name));
}
