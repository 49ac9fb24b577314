import type { AttachmentStore } from "@waggle/swarm-agent/docker";
import { type FullControlApi, ControlError } from "@waggle/swarm-manager";
import { attachmentSchema, list } from "@waggle/swarm-state/schema";
import { codeOf, messageOf, NodeError } from "../../base/errors.ts";
import { ATTACH_CALL_TIMEOUT_MS } from "../limits.ts";
import { dialMoved, type NodeAddresses } from "../../peer/network/dial-moved.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { createRpcClient, RemoteError } from "../../peer/rpc/client.ts";
import { answerAttachmentCall, type AttachmentCall } from "./calls.ts";

export interface ManagerStoreOptions {
  readonly nodeId: string;
  readonly network: Pick<NodeNetwork, "dial" | "clock" | "random">;
  /** The control API, while this node is a manager. */
  readonly control: () => FullControlApi | undefined;
  readonly managers: () => readonly NodeAddresses[];
  /** Ends all calls. */
  readonly signal: AbortSignal;
}

/** Errors after which another manager may succeed. */
const PASSING = new Set(["no-leader", "unavailable", "unknown-outcome"]);

/** This node's attachments, as the managers store them. */
export function createManagerStore(options: ManagerStoreOptions): AttachmentStore {
  const call = (method: AttachmentCall, params: object): Promise<unknown> => {
    const control = options.control();
    return control === undefined
      ? callAny(options, method, params)
      : answerAttachmentCall(control, options.nodeId, { method, params });
  };
  return {
    list: async () => list(attachmentSchema, Infinity).read(await call("list", {}), "list"),
    create: async (id, wanted) => {
      const answer = await call("create", { ...wanted, id });
      return answer === null ? null : attachmentSchema.read(answer, "attachment");
    },
    update: async (id, container) => {
      await call("update", { id, container });
    },
    remove: async (id) => {
      await call("remove", { id });
    },
  };
}

/** Asks one manager after the other, beginning with a random one. */
async function callAny(
  { network, managers: known, signal }: ManagerStoreOptions,
  method: AttachmentCall,
  params: object,
): Promise<unknown> {
  const managers = known();
  const first = Math.floor(network.random.next() * managers.length);
  let reason = "none is known";
  for (const addresses of [...managers.slice(first), ...managers.slice(0, first)]) {
    const client = createRpcClient(
      () => dialMoved(network, addresses, PROTOCOLS.attach.name, { signal }),
      network.clock,
    );
    try {
      return await client.call(method, params, { signal, timeoutMs: ATTACH_CALL_TIMEOUT_MS });
    } catch (error) {
      if (error instanceof RemoteError && !PASSING.has(codeOf(error)))
        throw ControlError.fromJSON(error);
      reason = messageOf(error);
    } finally {
      client.close();
    }
  }
  throw new NodeError(
    "unavailable",
    `no manager answered (${reason}). Try again later. Managers of earlier releases must be updated first`,
  );
}
