import type { Server } from "@waggle/swarm-state/calls";
import { isTransportError } from "@waggle/transport";
import { NodeError } from "../../base/errors.ts";
import { dialMoved, type NodeAddresses } from "../network/dial.ts";
import type { NodeNetwork } from "../network/node-network.ts";
import type { ProtocolName } from "../network/protocols.ts";
import { overNewConnection, type RpcCallOptions } from "./client.ts";

/** Returns one RPC sender for each of these managers, starting with a random one. */
export function createManagerSenders(
  network: Pick<NodeNetwork, "dial" | "clock" | "random">,
  managers: readonly NodeAddresses[],
  protocol: ProtocolName,
  options: RpcCallOptions & { readonly signal: AbortSignal },
): Server[] {
  const { signal } = options;
  const first = Math.floor(network.random.next() * managers.length);
  return [...managers.slice(first), ...managers.slice(0, first)].map((addresses) =>
    overNewConnection(
      () => dialMoved(network, addresses, protocol, { signal }),
      network.clock,
      options,
    ),
  );
}

/**
 * Asks one manager after the other, until a response is useful or an error is final.
 * @throws a final error, else the error of a manager that responded, else that of the last one.
 */
export async function callAnyManager<M, A>(
  managers: readonly M[],
  call: (manager: M) => Promise<A>,
  isUseful: (answer: A) => boolean = () => true,
  isFinal: (error: unknown) => boolean = () => false,
): Promise<A> {
  const errors: unknown[] = [new NodeError("unavailable", "no manager can answer yet")];
  for (const manager of managers) {
    try {
      const answer = await call(manager);
      if (isUseful(answer)) return answer;
    } catch (error) {
      if (isFinal(error)) throw error;
      errors.push(error);
    }
  }
  const isAnswer = (error: unknown): boolean =>
    !isTransportError(error) || error.reason !== undefined;
  throw errors.slice(1).find(isAnswer) ?? errors.at(-1);
}
