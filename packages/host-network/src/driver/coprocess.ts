import { PROGRAM_TIMEOUT_MS } from "../limits.ts";
import type { HostSystem, RunningProgram } from "../system.ts";

/** The protocol of a program that reads commands. */
export interface CoprocessProtocol {
  readonly program: string;
  readonly args: readonly string[];
  /**
   * A command whose output marks the end of a batch, and a pattern that matches this output.
   * @param line Number of the command's line, counted from 1 since the program started.
   */
  readonly end: (line: number) => { readonly text: string; readonly seen: RegExp };
}

/**
 * Keeps a program running and sends commands to it, which takes 0.1 ms per command instead of 10 ms
 * for a new process. Starts the program when it is first needed, and again if it has ended.
 */
export class Coprocess {
  readonly #system: HostSystem;
  readonly #protocol: CoprocessProtocol;
  #running: RunningProgram | undefined;
  #output = "";
  #lines = 0;
  #chars = 0;
  #settle: ((hasAnswered: boolean) => void) | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(system: HostSystem, protocol: CoprocessProtocol) {
    this.#system = system;
    this.#protocol = protocol;
  }

  /** Characters that were sent since the program last started. */
  get chars(): number {
    return this.#chars;
  }

  /** Sends lines. Resolves with the program's output, and the number of the first line. */
  send(lines: readonly string[]): Promise<{ readonly output: string; readonly firstLine: number }> {
    const answer = this.#last.then(() => this.#runBatch(lines));
    this.#last = answer.catch(() => undefined);
    return answer;
  }

  /** Ends the program after its last output. The next command starts it again. */
  async close(): Promise<void> {
    await this.#last;
    this.#running?.close();
    this.#running = undefined;
  }

  async #runBatch(
    lines: readonly string[],
  ): Promise<{ readonly output: string; readonly firstLine: number }> {
    const running = (this.#running ??= this.#start());
    const firstLine = this.#lines + 1;
    this.#lines += lines.length + 1;
    const { text, seen } = this.#protocol.end(this.#lines);
    this.#output = "";
    const hasAnswered = await new Promise<boolean>((resolve) => {
      const timer = setTimeout(() => {
        this.#running = undefined;
        this.#output = `it did not answer for ${PROGRAM_TIMEOUT_MS / 1000} s`;
        running.close();
        running.kill?.();
        this.#settle?.(false);
      }, PROGRAM_TIMEOUT_MS);
      this.#settle = (isAlive) => {
        if (isAlive && !seen.test(this.#output)) return;
        clearTimeout(timer);
        this.#settle = undefined;
        resolve(isAlive);
      };
      const input = `${[...lines, text].join("\n")}\n`;
      this.#chars += input.length;
      running.write(input);
    });
    if (hasAnswered) return { output: this.#output.replace(seen, ""), firstLine };
    throw new Error(`${this.#protocol.program} ended: ${this.#output.trim() || "without output"}`);
  }

  #start(): RunningProgram {
    const { program, args } = this.#protocol;
    this.#lines = 0;
    this.#chars = 0;
    const running = this.#system.start(program, args, {
      onOutput: (text) => {
        if (this.#running !== running) return;
        this.#output += text;
        this.#settle?.(true);
      },
      onEnd: () => {
        if (this.#running !== running) return;
        this.#running = undefined;
        this.#settle?.(false);
      },
    });
    return running;
  }
}
