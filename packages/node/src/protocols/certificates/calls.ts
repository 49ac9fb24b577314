import { REQUEST_LENGTH_MAX } from "@waggle/swarm-identity";
import * as z from "zod";
import type { Client } from "@waggle/swarm-state/calls";
import { grantSchema, knownManagersSchema } from "../../base/identity/identity.ts";
import type { NodeAddresses } from "../../peer/network/dial.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { createManagerSenders } from "../../peer/rpc/call-managers.ts";
import { clientOf } from "../../peer/rpc/client.ts";

const request = z.string().max(REQUEST_LENGTH_MAX);
const answer = grantSchema.extend({ managers: knownManagersSchema });
export type AuthorityResponse = z.output<typeof answer>;

/**
 * The calls of `renew/1`, one per connection. `CertificateService` of swarm-manager describes them.
 */
export const RENEW_CALLS = {
  /** `nodeId` counts only for a node without a certificate. */
  issue: { request: z.object({ nodeId: z.string().max(64), request }), answer },
  refresh: { request: z.object({ request: request.optional() }), answer },
  "complete-promotion": {
    request: z.object({
      raftId: z.number().int().positive(),
      address: z.string().max(300),
      stateVersion: z.number().int().positive(),
    }),
    answer,
  },
  "retire-member": { answer },
};

/** The CA on one manager. */
export type AuthorityClient = Client<typeof RENEW_CALLS>;

/** Returns a client for each of these managers, beginning with a random one. */
export function remoteManagers(
  network: Pick<NodeNetwork, "dial" | "clock" | "random">,
  managers: readonly NodeAddresses[],
  signal: AbortSignal,
): AuthorityClient[] {
  return createManagerSenders(network, managers, PROTOCOLS.renew.name, { signal }).map((send) =>
    clientOf(RENEW_CALLS, send),
  );
}
