// Encrypts the networks of a swarm that an earlier release has created.
import type { Client, NodeJson } from "@waggle/client";
import { waitFor } from "@waggle/client/internal";
import { MachineError } from "./errors.ts";
import {
  missingForEncryption,
  noteUserspaceWireGuard,
  offerWireGuard,
} from "./install/prerequisites.ts";
import type { RemoteShell } from "./install/remote-shell.ts";
import { NODE_WAIT_MS } from "./limits.ts";
import { type Session, withProgress } from "./session.ts";
import { fetchStateVersion } from "./supported-releases.ts";
import { nameOf } from "./swarm/inventory.ts";

/** From this state version on, a swarm can encrypt its networks without interrupting them. */
const STAGES_STATE_VERSION = 22;

/**
 * The value that an update gives the swarm's setting. `undefined`: it stays as it is.
 * @throws MachineError `invalid-argument`
 */
export function decideEncryption(
  setting: boolean | undefined,
  { encrypt = true }: { readonly encrypt?: boolean | undefined },
  mayTurnOn: boolean,
): boolean | undefined {
  if (setting === true && !encrypt) {
    throw new MachineError(
      "invalid-argument",
      "the swarm already encrypts its networks, so --no-encrypt does not apply. Nothing was changed. See `swarm-node update --help`.",
    );
  }
  return setting !== undefined || (encrypt && !mayTurnOn) ? undefined : encrypt;
}

/**
 * Gives WireGuard to the machines that lack it, if the user agrees. A swarm's only machine can do
 * without it.
 * @throws MachineError `unmet-prerequisite` if another one still lacks it.
 */
export async function provideWireGuard(
  logins: readonly RemoteShell[],
  { install, isAlone }: { readonly install: boolean | undefined; readonly isAlone: boolean },
  session: Session,
): Promise<void> {
  for (const login of logins) {
    if (!login.isRoot || missingForEncryption(login.facts).length === 0) continue;
    if ((await offerWireGuard(login, install, session)) || isAlone) continue;
    throw new MachineError(
      "unmet-prerequisite",
      `the swarm encrypts the traffic between its machines from now on, and ${login.ssh.address.destination} has no WireGuard. No node was changed.` +
        " Run this command again with --install, or with --no-encrypt to keep sending plain text.",
    );
  }
}

export function setEncryption(client: Client, EncryptNetworks: boolean): Promise<void> {
  return client.swarm.update((spec) => ({ ...spec, EncryptNetworks }));
}

/** Turns encryption on, once all machines run this release. Throws as {@link awaitEncryption}. */
export async function encryptAfterUpdate(
  client: Client,
  logins: readonly RemoteShell[],
  session: Session,
): Promise<void> {
  // The leader raises the state version a moment after the last manager has returned.
  await waitFor({ signal: session.signal, timeoutMs: NODE_WAIT_MS }, async () =>
    (await fetchStateVersion(client)) >= STAGES_STATE_VERSION ? true : undefined,
  );
  await setEncryption(client, true);
  await withProgress(session, () => "the nodes try WireGuard", awaitEncryption(client, session));
  session.say("The swarm now encrypts the traffic of tasks between its machines.");
  for (const login of logins) if (login.isRoot) noteUserspaceWireGuard(login, session);
}

/**
 * Waits until all networks are encrypted, after the swarm's setting was turned on.
 * @throws MachineError `network` if that takes too long. The networks keep working.
 */
export async function awaitEncryption(
  client: Client,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<void> {
  // Nothing travels between nodes.
  if ((await client.nodes.list()).length === 1) return;
  const isDone = await waitFor({ signal, timeoutMs: NODE_WAIT_MS }, async () => {
    const networks = await client.networks.list({ filters: { driver: "overlay" } });
    return networks.every(({ Options }) => "encrypted" in Options) || undefined;
  });
  if (isDone === true) return;
  const obstacles = (await client.nodes.list()).flatMap(obstaclesOf).join("");
  throw new MachineError(
    "network",
    `the networks still work, but are not encrypted yet.${obstacles}\n` +
      "`swarm-node doctor network` checks the ports. The swarm finishes by itself once all nodes reach each other through WireGuard." +
      " To keep sending plain text: `swarm-node update --no-encrypt-networks`.",
  );
}

function obstaclesOf(node: NodeJson): string[] {
  return (node.Status.Conditions ?? [])
    .filter(({ Subject }) => Subject === "wireguard")
    .map(({ Message }) => `\n  ${nameOf(node)}: ${Message}`);
}
