import type { ChildProcessWithoutNullStreams } from "node:child_process";
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { type Machine, MachineFailure, Tunnel } from "./tunnel.ts";

/** A running ssh. */
export interface SshProcess {
  readonly child: ChildProcessWithoutNullStreams;
  /** Resolves when it has ended, to the reason unless it succeeded. */
  readonly ended: Promise<MachineFailure | undefined>;
}

/** A machine whose ssh may ask the user for a password while `questions` is `now`. */
type AskingMachine = Machine & { readonly questions: string };

/** A connection through `ssh … swarm-node dial-stdio`, which reports the node's state on standard error. */
export class SshTunnel extends Tunnel {
  readonly #ssh: AskingMachine;
  readonly #child: SshProcess["child"];

  constructor(ssh: AskingMachine, { child, ended }: SshProcess) {
    super(ssh, child.stdout, child.stdin);
    this.#ssh = ssh;
    this.#child = child;
    let isAsked = false;
    this.once("request", () => (isAsked = true));
    child.stdout.on("data", (chunk: Buffer) => {
      this.heard();
      // A node never speaks first. The start files of a shell may.
      if (isAsked && !this.push(chunk)) child.stdout.pause();
    });
    child.stdout.on("end", () => this.ended());
    createInterface({ input: child.stderr }).on("line", (line) => {
      const [, state] = /dial-stdio: state (\S+)$/.exec(line) ?? [];
      if (state !== undefined) this.report(state);
    });
    void ended.then((failure) => {
      if (!isAsked) this.destroy(failure ?? new MachineFailure(ssh.address, "the node hung up"));
      else if (failure !== undefined && child.exitCode !== null) this.reset("ssh has ended");
    });
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#child.kill();
    for (const stream of this.#child.stdio) stream?.destroy();
    done(error);
  }

  protected handles(): readonly (Socket | SshProcess["child"])[] {
    return [this.#child, ...(this.#child.stdio as unknown as Socket[])];
  }

  /** Reports wait behind output that is not read. And a user may need time for a question of ssh. */
  protected isHeldUp(): boolean {
    return this.#child.stdout.isPaused() || (this.state === "" && this.#ssh.questions === "now");
  }
}
