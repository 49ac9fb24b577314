import type { AttachmentStore } from "@waggle/swarm-agent/docker";
import { type ControlApi, ControlError } from "@waggle/swarm-manager";
import { messageOf, NodeError } from "../../base/errors.ts";
import { callAnyManager, createManagerSenders } from "../../peer/rpc/call-managers.ts";
import { ATTACH_CALL_TIMEOUT_MS } from "../limits.ts";
import type { NodeAddresses } from "../../peer/network/dial.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { clientOf, RemoteError } from "../../peer/rpc/client.ts";
import { ATTACH_CALLS, attachmentServer } from "./calls.ts";

export interface ManagerStoreOptions {
  readonly nodeId: string;
  readonly network: Pick<NodeNetwork, "dial" | "clock" | "random">;
  /** The control API, while this node is a manager. */
  readonly control: () => ControlApi | undefined;
  readonly managers: () => readonly NodeAddresses[];
  /** Ends all calls. */
  readonly signal: AbortSignal;
}

/** Errors after which another manager may succeed. */
const RETRYABLE_CODES = new Set(["no-leader", "unavailable", "unknown-outcome"]);

/** This node's attachments, as the managers store them. */
export function createManagerStore(options: ManagerStoreOptions): AttachmentStore {
  const calls = clientOf(ATTACH_CALLS, (method, params) => {
    const control = options.control();
    return control === undefined
      ? callAny(options, method, params)
      : attachmentServer(control, options.nodeId)(method, params);
  });
  return {
    list: () => calls.list({}),
    create: (id, wanted) => calls.create({ ...wanted, id }),
    update: async (id, container) => {
      await calls.update({ id, container });
    },
    remove: async (id) => {
      await calls.remove({ id });
    },
  };
}

async function callAny(
  { network, managers, signal }: ManagerStoreOptions,
  method: string,
  params: unknown,
): Promise<unknown> {
  const options = { signal, timeoutMs: ATTACH_CALL_TIMEOUT_MS };
  const senders = createManagerSenders(network, managers(), PROTOCOLS.attach.name, options);
  const isFinal = (error: unknown): boolean =>
    error instanceof RemoteError && !RETRYABLE_CODES.has(error.code);
  try {
    return await callAnyManager(senders, (send) => send(method, params), undefined, isFinal);
  } catch (error) {
    if (isFinal(error)) throw ControlError.fromJSON(error);
    throw new NodeError(
      "unavailable",
      `no manager answered (${messageOf(error)}). Try again later`,
    );
  }
}
