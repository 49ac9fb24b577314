import type { FromMember, MemberConfig, ToMember } from "../kv/control.ts";
import { type ChildProcess, fork } from "node:child_process";

const program = new URL("../kv/member.ts", import.meta.url).pathname;

/** How a member's process is started. */
export interface MemberProcessOptions {
  readonly config: MemberConfig;
  readonly execArgv?: readonly string[];
  /** Told of what the member says. */
  readonly onMessage?: (message: FromMember) => void;
  /** Kills the process (`kill -9`), at any time. */
  readonly signal?: AbortSignal;
}

/** One member of the key-value store, as a process of its own. It ends when this process does. */
export class MemberProcess {
  readonly id: number;
  readonly peerPort: number;
  readonly clientPort: number;
  readonly #child: ChildProcess;
  readonly #exited: Promise<void>;

  private constructor(
    child: ChildProcess,
    about: { readonly id: number; readonly peerPort: number; readonly clientPort: number },
  ) {
    this.id = about.id;
    this.peerPort = about.peerPort;
    this.clientPort = about.clientPort;
    this.#child = child;
    this.#exited = exitOf(child);
  }

  /** Resolves once it listens. @throws RangeError with its exit code when it ends before. */
  static start(options: MemberProcessOptions): Promise<MemberProcess> {
    const { config, execArgv = [], onMessage, signal } = options;
    const child = fork(program, [JSON.stringify(config)], {
      execArgv: ["--conditions=@waggle/source", ...execArgv],
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    });
    signal?.addEventListener("abort", () => child.kill("SIGKILL"), { once: true });
    return new Promise((resolve, reject) => {
      child.once("error", reject);
      child.once("exit", (code, signal) => {
        reject(new RangeError(`member ${config.id} ended with ${signal ?? String(code)}`));
      });
      child.on("message", (message: FromMember) => {
        if (message.type === "listening") {
          resolve(new MemberProcess(child, { id: config.id, ...message }));
        }
        onMessage?.(message);
      });
    });
  }

  tell(message: ToMember): void {
    if (this.#child.connected) this.#child.send(message);
  }

  /**
   * Has the member, which must lead, add another one; one at a time.
   * @throws RangeError with what it answered.
   */
  addMember(id: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const listen = (message: FromMember): void => {
        if (message.type !== "added") return;
        this.#child.off("message", listen);
        if (message.error === undefined) resolve();
        else reject(new RangeError(message.error));
      };
      this.#child.on("message", listen);
      void this.#exited.then(() => {
        reject(new RangeError(`member ${this.id} has ended`));
      });
      this.tell({ type: "add-member", id });
    });
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Resolves when the process is gone. */
  exited(): Promise<void> {
    return this.#exited;
  }

  async stop(): Promise<void> {
    this.tell({ type: "stop" });
    const timer = setTimeout(() => {
      this.signal("SIGKILL");
    }, 10_000);
    await this.#exited;
    clearTimeout(timer);
  }
}

function exitOf(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return Promise.resolve();
  return new Promise((resolve) => {
    child.once("exit", () => {
      resolve();
    });
  });
}
