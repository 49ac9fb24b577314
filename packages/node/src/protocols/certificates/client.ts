import type { NodeAddresses } from "../../peer/network/dial-moved.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { reachManagers } from "../../peer/rpc/ask-managers.ts";
import { type AskManager, authorityAnswerSchema } from "./calls.ts";

/** Returns a way to ask each of these managers, beginning with a random one. */
export function remoteManagers(
  network: Pick<NodeNetwork, "dial" | "clock" | "random">,
  managers: readonly NodeAddresses[],
  signal: AbortSignal,
): AskManager[] {
  return reachManagers(network, managers, PROTOCOLS.renew.name, { signal }).map(
    (send) => async (call) => authorityAnswerSchema.parse(await send(call.type, call)),
  );
}
