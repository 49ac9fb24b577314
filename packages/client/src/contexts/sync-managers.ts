import type { Client } from "../client.ts";
import type { Environment } from "../helpers.ts";
import type { NodeJson } from "../types/objects.ts";
import { readSshAddress, type SshAddress } from "./addresses.ts";
import { updateContextMachines, readContexts, urlsOf } from "./store.ts";

/** Timeout for refreshing an SSH context's manager list after each command. */
const FOLLOW_MANAGERS_TIMEOUT_MS = 2_000;

/** The label in which `machine add` records how ssh reaches a node. */
export const SSH_LABEL = "waggle.ssh";

/** Returns the address in a node's SSH label, or `undefined` if the label is missing or invalid. */
export function sshAddressOf({ Spec }: NodeJson): SshAddress | undefined {
  try {
    return readSshAddress(Spec.Labels?.[SSH_LABEL] ?? "");
  } catch {
    return undefined;
  }
}

/**
 * Adds new managers to a stored SSH context, and removes machines that have become workers. User
 * names and host aliases can differ between laptops, so the context changes only if a node label
 * matches one of its addresses.
 */
export async function syncContextManagers(
  name: string,
  { nodes }: Pick<Client, "nodes">,
  env: Environment,
): Promise<void> {
  const known = urlsOf(readContexts(env).all.find((each) => each.name === name)?.machines ?? []);
  if (known.length === 0) return;
  const find = async (filters: Record<string, string>): Promise<string[]> => {
    const signal = AbortSignal.timeout(FOLLOW_MANAGERS_TIMEOUT_MS);
    const found = await nodes.list({ filters, signal });
    return found.flatMap((node) => sshAddressOf(node)?.url ?? []);
  };
  const managers = await find({ role: "manager" });
  const workers: string[] = [];
  for (const url of managers.length === 0 ? [] : known.filter((each) => !managers.includes(each))) {
    workers.push(...(await find({ role: "worker", "node.label": `${SSH_LABEL}=${url}` })));
  }
  if (!known.some((url) => managers.includes(url) || workers.includes(url))) return;
  const change = (urls: string[]): string[] => {
    const kept = urls.filter((url) => !workers.includes(url));
    return [...kept, ...managers.filter((url) => !kept.map(hostOf).includes(hostOf(url)))];
  };
  await updateContextMachines(name, change, env);
}

function hostOf(url: string): string {
  return url.replace(/^ssh:\/\/(?:[^/]*@)?/, "");
}
