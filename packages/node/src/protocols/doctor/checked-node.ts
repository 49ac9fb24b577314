import type { Network, Node, View } from "@waggle/swarm-state";
import { hostnameOf } from "@waggle/swarm-state/internal";
import type { Client } from "@waggle/swarm-state/calls";
import { type Address, formatAddress, parseAddress } from "@waggle/transport";
import { codeOf, messageOf } from "../../base/errors.ts";
import { dialNode } from "../../peer/network/dial.ts";
import { clientOf, RpcClient } from "../../peer/rpc/client.ts";
import { DOCTOR_NETWORKS_MAX, DOCTOR_PROGRAM_TIMEOUT_MS } from "../limits.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import type { Finding } from "../../base/finding.ts";
import { type FixTarget, portFix } from "./fixes.ts";
import { DOCTOR_CALLS, type DoctorFacts } from "./messages.ts";
import { tryConnect } from "./try-connect.ts";

/** A node that takes part in a check, as the manager sees it. */
export interface CheckedNode extends FixTarget {
  readonly node: Node;
  readonly address: Address;
  readonly facts: DoctorFacts;
  /** Some of its overlay networks, each with the node's address in it. */
  readonly networks: readonly { readonly network: Network; readonly address: string }[];
  readonly calls: Client<typeof DOCTOR_CALLS>;
  close(): void;
}

/** The manager that runs a check. */
export interface Checker {
  readonly name: string;
  readonly view: View;
  readonly network: Pick<NodeNetwork, "dial" | "clock">;
}

/**
 * Connects to a node and reads its facts. Resolves to a finding if that fails.
 * @param other The other end of the path. Networks that both have come first.
 */
export async function reachNode(
  checker: Checker,
  node: Node,
  other: Node,
): Promise<CheckedNode | Finding> {
  const name = hostnameOf(node) || node.id;
  const fault = {
    level: "fault",
    check: "node-port",
    subject: `${checker.name} -> ${name}`,
  } as const;
  if (node.description === undefined) {
    return {
      ...fault,
      message: "it has never had a session",
      fix: `on ${name}: swarm-node doctor`,
    };
  }
  const address = parseAddress(node.description.address);
  const client = new RpcClient(
    () => dialNode(checker.network, node, PROTOCOLS.doctor.name),
    checker.network.clock,
  );
  const calls = clientOf(DOCTOR_CALLS, (...call) =>
    client.call(...call, { timeoutMs: DOCTOR_PROGRAM_TIMEOUT_MS }),
  );
  const networks = networksOf(checker.view, node, other);
  try {
    const facts = await calls.describe({
      networks: networks.map((own) => ({ networkId: own.network.id, address: own.address })),
      peer: other.description && parseAddress(other.description.address).host,
    });
    const { firewall } = facts;
    return { name, node, address, facts, firewall, networks, calls, close: () => client.close() };
  } catch (error) {
    client.close();
    const cause = error instanceof Error ? (error.cause ?? error) : error;
    return { ...fault, ...(await explainFailure(name, address, cause)) };
  }
}

async function explainFailure(
  name: string,
  address: Address,
  cause: unknown,
): Promise<Pick<Finding, "message" | "fix"> & Partial<Pick<Finding, "level">>> {
  const where = formatAddress(address);
  const failure = await tryConnect(address);
  if (failure === "ECONNREFUSED") {
    const message = `TCP to ${where} is refused: the node does not run, or a firewall rejects it`;
    return { message, fix: `on ${name}: swarm-node doctor` };
  }
  if (failure !== "") {
    const message = `TCP to ${where} fails (${failure}): the host is down, or a firewall drops it`;
    return { message, fix: portFix({ name, firewall: undefined }, "tcp", address.port) };
  }
  if (codeOf(cause) === "refused") {
    const message = `not checked, because it refuses probes (${messageOf(cause)})`;
    return { level: "warning", message, fix: `update swarm-node on ${name}` };
  }
  return {
    message: `${where} accepts connections, but the check fails (${messageOf(cause)}). The node may hang, or large packets may be lost`,
    fix: `on ${name}: swarm-node doctor`,
  };
}

function networksOf(view: View, node: Node, other: Node): CheckedNode["networks"] {
  const shared = new Set(other.addresses?.map(({ networkId }) => networkId));
  const rank = (id: string): string => `${shared.has(id) ? 0 : 1}${id}`;
  return (node.addresses ?? [])
    .toSorted((a, b) => rank(a.networkId).localeCompare(rank(b.networkId)))
    .slice(0, DOCTOR_NETWORKS_MAX)
    .flatMap(({ networkId, address }) => {
      const network = view.get("network", networkId);
      return network === undefined ? [] : [{ network, address }];
    });
}
