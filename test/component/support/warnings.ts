import { mock } from "node:test";

/** The warnings of a program, which Pulumi prints if there is no engine. */
export async function warningsOf(program: () => Promise<unknown>): Promise<string> {
  const warn = mock.method(console, "warn", () => undefined);
  await program().finally(() => warn.mock.restore());
  return warn.mock.calls.map((call) => String(call.arguments[0])).join("\n");
}
