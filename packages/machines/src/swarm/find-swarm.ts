import { isClientError, type NodeJson } from "@waggle/client";
import { messageOf, type SshAddress } from "@waggle/client/internal";
import { NoMachineError, type Ssh, withMachines } from "@waggle/client/internal/machines";
import { MachineError } from "../errors.ts";

/** The swarm of a context, before a machine is added. */
export type FoundSwarm =
  | {
      readonly type: "serving";
      readonly nodes: readonly NodeJson[];
      /** `undefined`: nobody has decided yet, and it does not encrypt. */
      readonly encrypts: boolean | undefined;
    }
  | { readonly type: "none" }
  /**
   * No manager is available, so no second swarm may be created. The added machine is in the
   * context, and may be the one to repair.
   */
  | { readonly type: "unknown"; readonly error: Error };

/**
 * Finds the swarm of the context.
 *
 * @throws if no manager is available, and the added machine is not one of them.
 */
export async function findSwarm(
  managers: readonly Ssh[],
  added: SshAddress,
  signal: AbortSignal,
): Promise<FoundSwarm> {
  if (managers.length === 0) return { type: "none" };
  try {
    return await withMachines(managers, signal, async ({ nodes, swarm }) => ({
      type: "serving",
      nodes: await nodes.list(),
      encrypts: (await swarm.inspect()).Spec.EncryptNetworks,
    }));
  } catch (cause) {
    signal.throwIfAborted();
    const others = managers.filter(({ address }) => address.url !== added.url);
    if ((await Promise.all(others.map((ssh) => isBare(ssh, signal)))).every(Boolean)) {
      return { type: "none" };
    }
    const message = `${added.url} cannot join, because no manager of the context serves. For a new swarm, name another --context. If it is a manager with a new address, first run \`swarm-node context add NAME ${added.url}\`.\n${messageOf(cause)}`;
    const error = new MachineError("unreachable", message, { cause });
    if (others.length === managers.length) throw error;
    return { type: "unknown", error };
  }
}

/** Whether a machine is certainly in no swarm. */
function isBare(ssh: Ssh, signal: AbortSignal): Promise<boolean> {
  return withMachines([ssh], signal, (client) => client.info()).then(
    ({ Swarm }) => Swarm.LocalNodeState === "inactive",
    (error: unknown) =>
      isClientError(error) &&
      error.cause instanceof NoMachineError &&
      error.cause.failures.every(({ kind }) => kind === "not-installed"),
  );
}
