import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";

interface Call {
  readonly number: number;
  readonly name: string;
  readonly args: readonly unknown[];
}

interface Reply {
  readonly number: number;
  readonly result?: unknown;
  readonly error?: string;
}

type Handler = (...args: never[]) => unknown;

/** In a child process: answers the calls of its parent. */
export function answerCalls(handlers: Readonly<Record<string, Handler>>): void {
  process.on("message", ({ number, name, args }: Call) => {
    void (async () => {
      try {
        const result = await handlers[name]!(...(args as never[]));
        process.send!({ number, result });
      } catch (error) {
        const { code, message } = error as { readonly code?: string; readonly message: string };
        process.send!({ number, error: [code, message].filter(Boolean).join(": ") });
      }
    })();
  });
  // The parent is gone: a killed test run leaves nothing behind.
  process.on("disconnect", () => process.exit());
}

/** A program that runs somewhere else, such as on a test host, and answers calls. */
export class RemoteProcess {
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;
  readonly #waiting = new Map<number, (reply: Reply) => void>();
  #calls = 0;

  constructor([file, ...args]: readonly [string, ...string[]]) {
    this.#child = spawn(file, args, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
    this.#child.on("message", (reply: Reply) => {
      this.#waiting.get(reply.number)?.(reply);
      this.#waiting.delete(reply.number);
    });
    this.#ended = new Promise((resolve) => {
      this.#child.on("exit", () => {
        for (const [number, settle] of this.#waiting) settle({ number, error: "process ended" });
        resolve();
      });
    });
  }

  get pid(): number {
    return this.#child.pid!;
  }

  call(name: string, ...args: readonly unknown[]): Promise<unknown> {
    const number = (this.#calls += 1);
    return new Promise((resolve, reject) => {
      this.#waiting.set(number, ({ result, error }) => {
        if (error === undefined) resolve(result);
        else reject(new Error(error));
      });
      this.#child.send({ number, name, args });
    });
  }

  async kill(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    this.#child.kill(signal);
    await this.#ended;
  }
}

/** Argv of a program beside this file. */
export function programArgv(file: string, ...args: readonly string[]): [string, ...string[]] {
  const path = new URL(file, import.meta.url).pathname;
  return [process.execPath, "--conditions=@waggle/source", path, ...args];
}
