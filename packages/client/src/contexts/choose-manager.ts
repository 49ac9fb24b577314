import { messageOf } from "../errors.ts";
import { onAbort } from "../helpers.ts";
import { MACHINE_HEAD_START_MS, MACHINE_SILENCE_MS } from "./limits.ts";
import { type Machine, MachineFailure, SERVING, Tunnel } from "./tunnel.ts";

/** States from the best to the worst. `error` is that of a manager without a leader. */
const RANKS = [SERVING, "error", "locked", "pending", "active/worker", "inactive"];

/** No machine of a context answers. */
export class NoMachineError extends Error {
  readonly failures: readonly MachineFailure[];

  constructor(failures: readonly MachineFailure[]) {
    super(failures.map(({ message }) => message).join("\n"));
    this.failures = failures;
  }
}

/**
 * Connects to the first manager with a leader. Without one, it takes the best node that answers, whose refusals then say
 * what is wrong. ssh asks no questions while several run; it may if all have failed. @throws NoMachineError
 */
export async function chooseManager(all: readonly Machine[], signal: AbortSignal): Promise<Tunnel> {
  const results = await race(all, signal);
  const [best, ...others] = results
    .filter((result) => result instanceof Tunnel)
    .sort((a, b) => RANKS.indexOf(a.state) - RANKS.indexOf(b.state));
  for (const other of others) other.destroy();
  if (best !== undefined) return best;
  const failures = results.filter((result) => result instanceof MachineFailure);
  const asking = all[failures.findIndex(({ kind }) => kind === "login")];
  if (signal.aborted || asking?.allowQuestions?.() !== true) throw new NoMachineError(failures);
  return chooseManager([asking], signal);
}

/** Starts the next machine when one has failed, or has used up its head start. The results are in the machines' order. */
async function race(
  all: readonly Machine[],
  signal: AbortSignal,
): Promise<(Tunnel | MachineFailure)[]> {
  const decided = new AbortController();
  const stopForwarding = onAbort(signal, () => decided.abort());
  const attempts: Promise<Tunnel | MachineFailure>[] = [];
  let patience: NodeJS.Timeout | undefined;
  const attempt = async (machine: Machine): Promise<Tunnel | MachineFailure> => {
    const result = await machine
      .open(decided.signal)
      .catch((error: unknown) =>
        error instanceof MachineFailure
          ? error
          : new MachineFailure(machine.address, messageOf(error)),
      );
    if (result instanceof MachineFailure) return result;
    if (result.state === SERVING) decided.abort();
    patience ??= setTimeout(() => decided.abort(), MACHINE_SILENCE_MS);
    return result;
  };
  await new Promise<void>((allStarted) => {
    const start = (index: number): void => {
      const machine = all[index];
      if (index < attempts.length) return;
      if (machine === undefined || decided.signal.aborted) {
        allStarted();
        return;
      }
      const headStart = setTimeout(() => start(index + 1), MACHINE_HEAD_START_MS);
      attempts.push(
        attempt(machine).finally(() => {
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
