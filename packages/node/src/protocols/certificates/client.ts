import { isTransportError } from "@waggle/transport";
import { NodeError } from "../../base/errors.ts";
import { dialMoved, type NodeAddresses } from "../../peer/network/dial-moved.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { createRpcClient } from "../../peer/rpc/client.ts";
import {
  type AskManager,
  type AuthorityAnswer,
  authorityAnswerSchema,
  type AuthorityCall,
} from "./calls.ts";

/** Returns a way to ask each of these managers, beginning with a random one. */
export function remoteManagers(
  network: Pick<NodeNetwork, "dial" | "clock" | "random">,
  managers: readonly NodeAddresses[],
  signal: AbortSignal,
): AskManager[] {
  const first = Math.floor(network.random.next() * managers.length);
  return [...managers.slice(first), ...managers.slice(0, first)].map(
    (addresses) => async (call) => {
      const connection = await dialMoved(network, addresses, PROTOCOLS.renew.name, { signal });
      const client = createRpcClient(() => Promise.resolve(connection), network.clock);
      try {
        return authorityAnswerSchema.parse(await client.call(call.type, call, { signal }));
      } finally {
        client.close();
      }
    },
  );
}

/**
 * Asks one manager after the other, until an answer is useful.
 * @throws the error of a manager that answered, else that of the last one.
 */
export async function askAny(
  managers: readonly AskManager[],
  call: AuthorityCall,
  isUseful: (answer: AuthorityAnswer) => boolean = () => true,
): Promise<AuthorityAnswer> {
  const errors: unknown[] = [new NodeError("unavailable", "no manager can answer yet")];
  for (const ask of managers) {
    try {
      const answer = await ask(call);
      if (isUseful(answer)) return answer;
    } catch (error) {
      errors.push(error);
    }
  }
  const isAnswer = (error: unknown): boolean =>
    !isTransportError(error) || error.reason !== undefined;
  throw errors.slice(1).find(isAnswer) ?? errors.at(-1);
}
