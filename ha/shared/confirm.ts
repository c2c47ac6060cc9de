import { createInterface } from "node:readline/promises";

/** Asks the operator to confirm. @throws unless the answer is "yes", and if there is no terminal */
export async function confirm(question: string): Promise<void> {
  if (!process.stdin.isTTY)
    throw new Error(
      "there is no terminal for the question, so nothing was changed. Next: run the command with --yes",
    );
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = await terminal.question(`${question} Continue? [yes/no] `);
    if (answer.trim() !== "yes") throw new Error("not confirmed; nothing was changed");
  } finally {
    terminal.close();
  }
}
