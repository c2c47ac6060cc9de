import { existsSync, openSync, readSync } from "node:fs";
import { StringDecoder } from "node:string_decoder";
import type { Progress } from "../ha/shared/progress";

/** The parts of an engine event that the lab reads (one JSON object per line; apitype.EngineEvent). */
export interface EngineEvent {
  timestamp: number;
  resourcePreEvent?: { metadata: StepMetadata } | undefined;
  resOutputsEvent?: { metadata: StepMetadata } | undefined;
  resOpFailedEvent?: { metadata: StepMetadata } | undefined;
  diagnosticEvent?: { urn?: string | undefined; message: string; severity: string } | undefined;
  summaryEvent?: { resourceChanges: Record<string, number>; durationSeconds: number } | undefined;
}

interface StepMetadata {
  op: string;
  urn: string;
  type: string;
  new?: { outputs?: Record<string, unknown> };
}

/** A finished operation on one resource. */
export interface TracedStep {
  name: string;
  type: string;
  op: string;
  /** Milliseconds since {@link EventFollower.zero}. */
  from: number;
  to: number;
  /** Seconds of each part of a phase, "part=seconds ...", as the host's script reports them. */
  parts?: string;
}

/** Whether a message tells of a step of the plan. */
export function isRollingStep({ urn, severity }: { urn?: string | undefined; severity: string }): boolean {
  return severity === "info" && /:(RollingChange|HostRemoval|KeyRotation)::/.test(urn ?? "");
}

/** Reads the engine's events while they are written: shows operations and errors, and notes the operations' times. */
export class EventFollower {
  readonly steps: TracedStep[] = [];
  readonly errors: string[] = [];
  changes: Record<string, number> = {};
  private readonly running = new Map<string, { since: number; visible: boolean }>();
  private rest = "";
  private readonly decoder = new StringDecoder("utf8");
  // Allocated once, as a new one ten times a second would cost several seconds of processor time during an `up`.
  private readonly chunk = Buffer.alloc(1 << 16);
  private file = -1;
  /** Time from which the times of the steps count, in milliseconds since 1970. */
  readonly zero = Date.now();
  private readonly timer: NodeJS.Timeout;

  constructor(
    private readonly path: string,
    private readonly progress: Progress,
  ) {
    this.timer = setInterval(() => this.read(), 100);
  }

  /** Reads the rest of the events and stops. */
  stop(): void {
    clearInterval(this.timer);
    this.read();
  }

  private read(): void {
    if (this.file < 0) {
      if (!existsSync(this.path)) return;
      this.file = openSync(this.path, "r");
    }
    for (let size; (size = readSync(this.file, this.chunk)) > 0;)
      this.rest += this.decoder.write(this.chunk.subarray(0, size));
    const lines = this.rest.split("\n");
    this.rest = lines.pop() ?? "";
    for (const line of lines) if (line.trim()) this.take(JSON.parse(line) as EngineEvent);
  }

  private take(event: EngineEvent): void {
    if (event.resourcePreEvent) this.began(event.resourcePreEvent.metadata);
    if (event.resOutputsEvent) this.ended(event.resOutputsEvent.metadata, true);
    if (event.resOpFailedEvent) this.ended(event.resOpFailedEvent.metadata, false);
    if (event.diagnosticEvent) this.diagnosed(event.diagnosticEvent);
    if (event.summaryEvent) {
      // Resources that were only read, such as the stack's own outputs, are no changes.
      const { read: _, ...changes } = event.summaryEvent.resourceChanges;
      this.changes = changes;
    }
  }

  private began({ op, urn, type }: StepMetadata): void {
    if (op === "same") return;
    // Keys and certificates take milliseconds; only operations on hosts and Kubernetes objects get a line.
    const visible = /^(command|kubernetes):/.test(type);
    this.running.set(urn, { since: Date.now(), visible });
    if (visible) this.progress.begin(nameOf(urn));
  }

  private ended({ op, urn, type, new: state }: StepMetadata, ok: boolean): void {
    const begun = this.running.get(urn);
    if (!begun) return;
    this.running.delete(urn);
    const name = nameOf(urn);
    const stdout = state?.outputs?.stdout;
    if (!begun.visible) return;
    this.steps.push({
      name,
      type,
      op,
      from: begun.since - this.zero,
      to: Date.now() - this.zero,
      ...(typeof stdout === "string" && { parts: stdout }),
    });
    const took = this.progress.end(name);
    if (took >= 2 || !ok) this.progress.say(`${ok ? "✓" : "✗"} ${op} ${name} (${took.toFixed(1)} s)`);
  }

  private diagnosed({ urn, message, severity }: NonNullable<EngineEvent["diagnosticEvent"]>): void {
    const text = message.replace(/<\{%[^%]*%\}>/g, "").trim();
    if (severity === "error" && !/^update failed$/.test(text)) {
      this.errors.push(text);
      this.progress.say(`✗ ${urn ? `${nameOf(urn)}: ` : ""}${text}`);
    } else if (isRollingStep({ urn, severity })) {
      if (!text.startsWith("…")) this.progress.say(`  ${text}`);
    } else if (severity === "warning" || severity === "info#err") {
      this.progress.say(`${severity}: ${text}`);
    }
  }
}

function nameOf(urn: string): string {
  return urn.slice(urn.lastIndexOf("::") + 2);
}
