import { Transform, type TransformCallback } from "node:stream";

/** Printed before each command. What precedes it comes from the login shell, such as an `echo` in .bashrc. */
export const MARK = "ha-kubernetes-output-begins";

/** Most bytes of a greeting that are kept for messages. */
const KEPT = 4096;

/** Passes on what a command prints after the line {@link MARK}, at which it emits "marked". */
export class WithoutGreeting extends Transform {
  /** Whether the mark came: the login shell has run the command. */
  marked = false;
  private before = Buffer.alloc(0);

  /** The greeting in one line, shortened, without control characters. */
  get greeting(): string {
    return this.before
      .toString("utf8")
      .replace(/[\s\p{Cc}]+/gu, " ")
      .trim()
      .slice(0, 200);
  }

  override _transform(chunk: Buffer, _: BufferEncoding, next: TransformCallback): void {
    if (this.marked) return next(null, chunk);
    const all = Buffer.concat([this.before, chunk]);
    const at = all.indexOf(`${MARK}\n`);
    this.marked = at >= 0;
    if (this.marked) this.emit("marked");
    this.before = this.marked ? all.subarray(0, at) : all.subarray(-KEPT);
    return next(null, this.marked ? all.subarray(at + MARK.length + 1) : undefined);
  }
}
