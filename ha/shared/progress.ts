import { firstOf } from "../../components/spec/lists";

/** Milliseconds after which a running stage is printed. */
const NAMED_AFTER = 2000;

/** Prints progress to standard error: finished stages, and regularly the ones that still run. Each line has the seconds since the start. */
export class Progress {
  private readonly start = Date.now();
  private readonly running = new Map<string, number>();
  private readonly timer: NodeJS.Timeout;
  private last = Date.now();

  /**
   * @param quietSeconds seconds without output after which the running stages are printed; 15 by default, so that a long stage does not
   * look like a hung command
   */
  constructor(quietSeconds = 15) {
    this.timer = setInterval(() => {
      if (Date.now() - this.last < quietSeconds * 1000 || this.running.size === 0) return;
      const names = [...this.running].map(([name, since]) => `${name} (${seconds(since)} s)`);
      this.say(`… still: ${firstOf(names, 4)}`);
    }, 1000);
    this.timer.unref();
  }

  /** Prints one line. */
  say(line: string): void {
    this.last = Date.now();
    process.stderr.write(`${seconds(this.start).padStart(6)}  ${line}\n`);
  }

  /** Adds a running stage to those that are printed regularly. */
  begin(name: string): void {
    this.running.set(name, Date.now());
  }

  /** Removes a running stage; returns the seconds that it took. */
  end(name: string): number {
    const since = this.running.get(name) ?? Date.now();
    this.running.delete(name);
    return (Date.now() - since) / 1000;
  }

  /** Runs a stage and prints the time it took; after two seconds its name is printed before it ends. */
  async stage<T>(name: string, work: () => Promise<T>): Promise<T> {
    this.begin(name);
    const from = Date.now();
    const named = setTimeout(() => this.say(`… ${name}`), NAMED_AFTER).unref();
    try {
      const result = await work();
      this.say(`✓ ${name} (${seconds(from)} s)`);
      return result;
    } finally {
      clearTimeout(named);
      this.end(name);
    }
  }

  /** Stops the regular output. */
  stop(): void {
    clearInterval(this.timer);
  }
}

/** Runs `work` with a {@link Progress}, and stops its regular output afterwards. */
export async function withProgress<T>(work: (progress: Progress) => Promise<T>): Promise<T> {
  const progress = new Progress();
  try {
    return await work(progress);
  } finally {
    progress.stop();
  }
}

function seconds(since: number): string {
  return ((Date.now() - since) / 1000).toFixed(1);
}
