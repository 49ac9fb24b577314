import { type ChildProcess, spawn } from "node:child_process";
import { open, readFile } from "node:fs/promises";
import { poll } from "./processes.ts";

/** Lines of the output of a program that an error shows. */
const LAST_LINES = 10;

export interface DaemonOptions {
  /** What it is, for errors: "the Engine of h1". */
  readonly what: string;
  readonly argv: readonly [string, ...string[]];
  /** The file that receives its stdout and stderr. */
  readonly logFile: string;
  readonly timeoutMs: number;
  readonly isReady: () => Promise<boolean>;
}

/** A background server process. It does not keep this process alive. */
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

  /**
   * Starts the program, and resolves once it is ready.
   * @throws with the end of its log if it exits first or times out.
   */
  static async start({ what, argv, logFile, timeoutMs, isReady }: DaemonOptions): Promise<Daemon> {
    await using log = await open(logFile, "a");
    const [file, ...args] = argv;
    const daemon = new Daemon(
      spawn(file, args, { detached: true, stdio: ["ignore", log.fd, log.fd] }),
    );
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

  /** Sends the signal, and resolves when the program has exited. */
  async end(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    if (!this.#isRunning) return;
    this.#child.ref();
    this.#child.kill(signal);
    await this.#exited;
  }
}
