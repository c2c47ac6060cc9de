import { createInterface } from "node:readline";

/** Reads one line from the terminal. @param hidden whether it is a secret, which is not echoed @throws at Ctrl-C or Ctrl-D */
export function ask(question: string, hidden = false): Promise<string> {
  const output = hidden ? undefined : process.stderr;
  const terminal = createInterface({ input: process.stdin, output, terminal: true });
  if (hidden) process.stderr.write(question);
  return new Promise((resolve, reject) => {
    let answer: string | undefined;
    terminal.on("close", () => {
      if (hidden || answer === undefined) process.stderr.write("\n");
      if (answer !== undefined) resolve(answer);
      else
        reject(new Error("the question got no answer, so nothing was changed. Next: run the command again"));
    });
    terminal.question(question, (line) => {
      answer = line;
      terminal.close();
    });
  });
}
