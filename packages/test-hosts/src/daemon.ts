import { type ChildProcess, spawn } from "node:child_process";
import { open, readFile } from "node:fs/promises";
import { poll } from "./processes.ts";

/** Lines of the output of a program that an error shows. */
const LAST_LINES = 10;

export interface DaemonOptions {
  /** What it is, for errors: "the Engine of h1". */
  readonly what: string;
  readonly argv: readonly [string, ...string[]];
  /** Takes what the program prints. */
  readonly logFile: string;
  readonly timeoutMs: number;
  readonly isReady: () => Promise<boolean>;
}

/** A program that serves others until it is ended. It does not keep this process alive. */
export class Daemon {
  readonly #child: ChildProcess;
  readonly #exited: Promise<void>;
  #isRunning = true;

  private constructor(child: ChildProcess) {
    this.#child = child;
    this.#exited = new Promise((resolve) => {
      const onEnd = (): void => {
        this.#isRunning = false;
        resolve();
      };
      child.once("exit", onEnd).once("error", onEnd);
    });
    child.unref();
  }

  /** Resolves once the program is ready. @throws with its last messages if it ends before or takes too long. */
  static async start({ what, argv, logFile, timeoutMs, isReady }: DaemonOptions): Promise<Daemon> {
    const log = await open(logFile, "a");
    const [file, ...args] = argv;
    const daemon = new Daemon(
      spawn(file, args, { detached: true, stdio: ["ignore", log.fd, log.fd] }),
    );
    await log.close();
    try {
      await poll(`${what} to be ready`, timeoutMs, async () => {
        if (!daemon.#isRunning) throw new Error(`${what} ended at its start`);
        return isReady();
      });
      return daemon;
    } catch (cause) {
      await daemon.end("SIGKILL");
      const lines = (await readFile(logFile, "utf8")).trimEnd().split("\n").slice(-LAST_LINES);
      throw new Error(`${(cause as Error).message}; its last messages:\n${lines.join("\n")}`, {
        cause,
      });
    }
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Does nothing if the program has ended. */
  signal(signal: "SIGSTOP" | "SIGCONT"): void {
    this.#child.kill(signal);
  }

  /** Resolves when the program has ended; at once if it has already. */
  async end(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    if (!this.#isRunning) return;
    this.#child.ref();
    this.#child.kill(signal);
    await this.#exited;
  }
}
