import { type ChildProcess, spawn } from "node:child_process";
import { constants, getPriority, setPriority } from "node:os";
import { PROCESS_RESPONSE_TIMEOUT_MS, WRONG_PASSWORDS_CPU_SHARE } from "../../limits.ts";

/** The process ends after this time without a check. */
const IDLE_MS = 60_000;

interface PasswordCheck {
  readonly password: string;
  readonly hash: string;
  /**
   * False for an unknown user name. `hash` is then another user's, so that the check takes as long
   * as for a known name.
   */
  readonly isKnown: boolean;
}

/**
 * Compares passwords with bcrypt hashes in a process of its own, which starts on demand. One
 * comparison can take a second.
 */
export class PasswordProcess {
  readonly #command: readonly [string, ...string[]];
  #child: ChildProcess | undefined;
  #settle: (isRight?: boolean) => void = () => undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(command: readonly [string, ...string[]]) {
    this.#command = command;
  }

  /** Resolves with `undefined` if the process has failed. Calls must not overlap. */
  async compare(check: PasswordCheck): Promise<boolean | undefined> {
    this.#stopAfter(PROCESS_RESPONSE_TIMEOUT_MS);
    const isRight = await new Promise<boolean | undefined>((resolve) => {
      this.#settle = resolve;
      if (this.#child === undefined) this.#start(check);
      else this.#child.send(check);
    }).catch(() => undefined);
    this.#stopAfter(IDLE_MS);
    return isRight;
  }

  #start(check: PasswordCheck): void {
    const [program, ...args] = this.#command;
    const child = spawn(program, args, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
    const end = (): void => {
      if (this.#child === child) this.#stop();
    };
    this.#child = child;
    child.on("error", end).on("exit", end);
    child.once("spawn", () => child.send({ role: "passwords" }));
    child.on("message", (reply: boolean | "started") => {
      if (reply === "started") child.send(check);
      else if (this.#child === child) this.#settle(reply);
    });
    child.unref();
    child.channel?.unref();
  }

  #stopAfter(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#stop(), delayMs).unref();
  }

  #stop(): void {
    this.#child?.kill("SIGKILL");
    this.#child = undefined;
    this.#settle();
  }
}

/**
 * The entry point of the child process that {@link PasswordProcess} starts. It exits with its
 * parent.
 */
export async function runPasswordProcess(): Promise<void> {
  const { compareSync } = await import("bcryptjs");
  const reply = (message: boolean | "started"): void => {
    process.send?.(message, undefined, {}, () => undefined);
  };
  let restsUntilMs = 0;
  const answer = ({ password, hash, isKnown }: PasswordCheck): void => {
    const before = process.cpuUsage();
    const isRight = compareSync(password, hash) && isKnown;
    const usedMs = process.cpuUsage(before).user / 1_000;
    if (!isRight) restsUntilMs = performance.now() + usedMs / WRONG_PASSWORDS_CPU_SHARE - usedMs;
    reply(isRight);
  };
  setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
  process.on("message", (check: PasswordCheck) => {
    setTimeout(answer, Math.max(0, restsUntilMs - performance.now()), check);
  });
  reply("started");
}
