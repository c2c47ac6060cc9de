import { cpus, totalmem } from "node:os";
import { writeSection } from "../test/docs/markdown";
import type { Report } from "./goals";

/** Sections of docs/performance.md; `--save` of one benchmark replaces one of them. */
export const SECTIONS = [
  "build",
  "add-ons",
  "first-download",
  "failover",
  "failover-compact",
  "upgrade",
  "hosts",
  "restore",
  "restore-large",
  "backup",
  "scale",
  "scale-skip-checkpoints",
] as const;

/** Replaces a section of the page with a report's figures, without its goals, below the command that measured them and this machine's hardware. */
export function saveFigures(
  section: (typeof SECTIONS)[number],
  { figures }: Report,
  args: readonly string[] = process.argv.slice(2),
  page = "docs/performance.md",
): void {
  const command = ["npm run bench --", ...args].join(" ");
  const hardware = `${cpus().length} CPUs (${cpus()[0]?.model.trim()}), ${Math.round(totalmem() / 2 ** 30)} GiB`;
  writeSection(page, section, `\`${command}\` on ${hardware}:\n\n${figures}`);
}
