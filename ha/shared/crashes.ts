/**
 * Node ends with 1 after an error that nothing catches, and for `ha` that code means "warnings". Loading this file installs a handler, so
 * that it also covers the loading of the files after it.
 */
import { messageOf } from "./errors";

let needsSsh = true;

/** Lets the running command go on if the ssh library can't start. */
export function doWithoutSsh(): void {
  needsSsh = false;
}

process.on("uncaughtException", (error: unknown) => {
  const seen = messageOf(error).split("\n")[0] ?? "";
  // ssh2 starts a cipher in WebAssembly when it is loaded, for which Node reserves 10 GB of addresses.
  if (/WebAssembly.*Out of memory/.test(seen)) {
    if (!needsSsh) return;
    process.stderr.write(
      "ha: the ssh library can't reserve its memory. Likely cause: a limit of virtual memory (ulimit -v). " +
        "Next: lift that limit, or export NODE_OPTIONS=--disable-wasm-trap-handler\n",
    );
  } else if (seen === "write EPIPE") {
    process.stderr.write(
      "ha: stopped, as a pipe was closed. Likely cause: a reader such as head has ended. Next: write the output into a file\n",
    );
  } else {
    if (error instanceof Error) process.stderr.write(`${error.stack}\n`);
    process.stderr.write(
      `ha: crashed, so its work may be incomplete: ${seen}. Likely cause: a broken installation, or a fault of ha-kubernetes. ` +
        "Next: npm ci, and run the command again; if it crashes again, report this output\n",
    );
  }
  process.exit(process.exitCode === 2 ? 2 : 3);
});
