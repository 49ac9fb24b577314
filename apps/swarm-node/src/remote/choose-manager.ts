import { forwardAbort } from "@waggle/node/host";
import { messageOf } from "../errors.ts";
import { SSH_HEAD_START_MS, SSH_SILENCE_MS } from "../limits.ts";
import { SshFailure } from "./ssh-failure.ts";
import type { Ssh } from "./ssh.ts";
import { Tunnel } from "./tunnel.ts";

/** The state of a manager that has a leader. */
export const SERVING = "active/manager";

/** States from the best to the worst. `error` is that of a manager without a leader. */
const RANKS = [SERVING, "error", "locked", "pending", "active/worker", "inactive"];

/** No machine of a context answers. */
export class NoMachineError extends Error {
  readonly failures: readonly SshFailure[];

  constructor(failures: readonly SshFailure[]) {
    super(failures.map(({ message }) => message).join("\n"));
    this.failures = failures;
  }
}

/**
 * Connects to the first manager with a leader. Without one, it takes the best node that answers, whose refusals then say
 * what is wrong. ssh asks no questions while several run; it may if all have failed. @throws NoMachineError
 */
export async function chooseManager(all: readonly Ssh[], signal: AbortSignal): Promise<Tunnel> {
  const results = await race(all, signal);
  const [best, ...others] = results
    .filter((result) => result instanceof Tunnel)
    .sort((a, b) => RANKS.indexOf(a.state) - RANKS.indexOf(b.state));
  for (const other of others) other.destroy();
  if (best !== undefined) return best;
  const failures = results.filter((result) => result instanceof SshFailure);
  const asking = all[failures.findIndex(({ kind }) => kind === "login")];
  if (asking?.questions !== "as-last-resort" || signal.aborted) throw new NoMachineError(failures);
  asking.questions = "now";
  return chooseManager([asking], signal);
}

/** Starts the next machine when one has failed, or has used up its head start. The results are in the machines' order. */
async function race(all: readonly Ssh[], signal: AbortSignal): Promise<(Tunnel | SshFailure)[]> {
  const decided = new AbortController();
  const stopForwarding = forwardAbort(signal, decided);
  const attempts: Promise<Tunnel | SshFailure>[] = [];
  let patience: NodeJS.Timeout | undefined;
  const attempt = async (ssh: Ssh): Promise<Tunnel | SshFailure> => {
    const result = await Tunnel.open(ssh, decided.signal).catch((error: unknown) =>
      error instanceof SshFailure ? error : new SshFailure(ssh.address, messageOf(error)),
    );
    if (result instanceof SshFailure) return result;
    if (result.state === SERVING) decided.abort();
    patience ??= setTimeout(() => decided.abort(), SSH_SILENCE_MS);
    return result;
  };
  await new Promise<void>((allStarted) => {
    const start = (index: number): void => {
      const ssh = all[index];
      if (index < attempts.length) return;
      if (ssh === undefined || decided.signal.aborted) {
        allStarted();
        return;
      }
      const headStart = setTimeout(() => start(index + 1), SSH_HEAD_START_MS);
      attempts.push(
        attempt(ssh).finally(() => {
          clearTimeout(headStart);
          start(index + 1);
        }),
      );
    };
    start(0);
  });
  const results = await Promise.all(attempts);
  clearTimeout(patience);
  stopForwarding();
  return results;
}
