import type { Tunnel } from "./tunnel.ts";

/** A machine of a context, reached over ssh or TLS. */
export interface Machine {
  readonly address: { readonly url: string };
  /** Resolves when its node has answered. `signal` ends the attempt. @throws MachineFailure */
  open(signal: AbortSignal): Promise<Tunnel>;
  /** Whether to call `open` again, because the machine may now ask the user for a password. */
  allowQuestions?(): boolean;
}

/** `login`: ssh could get further by asking the user. `not-installed`: the machine has no node. */
export type FailureKind = "login" | "not-installed" | "other";

/** A machine could not be reached, or a command failed there. The message names the machine, the cause and the remedy. */
export class MachineFailure extends Error {
  readonly kind: FailureKind;

  constructor({ url }: Machine["address"], reason: string, kind: FailureKind = "other") {
    super(`${url}: ${reason}`);
    this.kind = kind;
  }
}
