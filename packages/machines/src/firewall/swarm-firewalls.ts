import type { NodeJson } from "@waggle/client";
import { mapLimited, messageOf } from "@waggle/client/internal";
import { MachineFailure, Ssh, sshAddressOf } from "@waggle/client/internal/machines";
import { RemoteShell } from "../install/remote-shell.ts";
import { type MachineFacts, gatherFacts } from "../install/machine-facts.ts";
import { CONCURRENT_MACHINES_MAX } from "../limits.ts";
import type { Session } from "../session.ts";
import { fetchNodeInfo, nameOf } from "../swarm/inventory.ts";
import { hasFirewall, mayHaveFirewall, type Peer } from "./peers.ts";
import { type FirewallChange, changeFirewall, readFirewalls } from "./commands.ts";
import { type FirewallRequirements, requirementsOf, sourceOf } from "./rules.ts";

/** Lists the firewall programs among a machine's facts. */
export function firewallsIn({ programs }: MachineFacts): string[] {
  return ["ufw", "firewalld"].filter((name) => programs.includes(name));
}

/**
 * A peer whose firewall can be changed. Without `login`, its SSH address comes from its node label.
 */
export type Machine = Peer & { readonly login?: RemoteShell };

/**
 * Reconciles the swarm's firewalls with its nodes during one command. A failure on one machine
 * causes a warning, and does not block the others.
 */
export class SwarmFirewalls {
  readonly #tunnelPort: number;
  readonly #session: Session;
  /** Remote shells by node id. `undefined` if there is nothing to do on that node's machine. */
  readonly #logins = new Map<string, RemoteShell | undefined>();
  readonly #said = new Set<string>();
  /** Whether the user allows new rules. `undefined` until asked. */
  #mayOpen: boolean | undefined;

  constructor(session: Session, tunnelPort: number, mayOpen?: boolean) {
    this.#tunnelPort = tunnelPort;
    this.#session = session;
    this.#mayOpen = mayOpen;
  }

  /** Finds what must change. */
  async compare(machines: readonly Machine[]): Promise<FirewallChange[]> {
    await this.#logIn(machines.flatMap(({ node, login }) => (login ? [] : (node ?? []))));
    const found = await mapLimited(machines, CONCURRENT_MACHINES_MAX, async (machine) => {
      const login = machine.login ?? this.#logins.get(machine.node?.ID ?? "");
      if (login === undefined || firewallsIn(login.facts).length === 0) return [];
      const peers = machines.flatMap((other) => (other === machine ? [] : other.addresses));
      const needs = requirementsOf(machine.ports, peers, this.#tunnelPort);
      return (await this.#attempt(login.ssh, this.#compareOne(login, needs))) ?? [];
    });
    return found.flat().filter(({ entries }) => entries.length > 0);
  }

  /**
   * Shows the missing rules, and adds them if the user agrees. Resolves to whether it has tried
   * that.
   */
  async open(changes: readonly FirewallChange[]): Promise<boolean> {
    const additions = changes.filter(({ action }) => action === "add");
    if (additions.length === 0) return false;
    for (const { login, firewall, entries } of additions) {
      const commands = firewall.commandsTo("add", entries).join("\n").replace(/^/gm, "    ");
      const { destination } = login.ssh.address;
      this.#sayOnce(`${destination} has ${firewall.name}. The swarm needs:\n\n${commands}\n`);
    }
    this.#mayOpen ??= (await this.#session.confirm?.("Add these rules?")) ?? false;
    if (this.#mayOpen) await this.#apply(additions);
    else {
      this.#sayOnce(
        "Warning: the rules were not added, so other nodes and the clients of routes may get no answer. To add them, run this command again with --open-ports.",
      );
    }
    return this.#mayOpen;
  }

  /** Removes Waggle's rules for addresses that no node has, or only for those in `among`. */
  async close(changes: readonly FirewallChange[], among?: ReadonlySet<string>): Promise<void> {
    if (this.#mayOpen === false) return;
    const isChosen = (entry: string): boolean => among?.has(sourceOf(entry) ?? "") ?? true;
    const removals = changes.filter(({ action }) => action === "remove");
    await this.#apply(
      removals.map((each) => ({ ...each, entries: each.entries.filter(isChosen) })),
    );
  }

  async #apply(changes: readonly FirewallChange[]): Promise<void> {
    await mapLimited(changes, CONCURRENT_MACHINES_MAX, (change) =>
      this.#attempt(change.login.ssh, changeFirewall(change, this.#session)),
    );
  }

  async #compareOne(login: RemoteShell, needs: FirewallRequirements): Promise<FirewallChange[]> {
    const { address } = login.ssh;
    if (!login.isRoot) throw new MachineFailure(address, "only root can read its rules.");
    const firewalls = (await readFirewalls(login)).filter(({ isOn }) => isOn);
    // Rules without a source stay: a node that restarts may not have reported all its ports yet.
    const sources = new Set([undefined, ...needs.rules.map(({ source }) => source)]);
    return firewalls.flatMap((firewall): FirewallChange[] => {
      if (firewall.warning !== undefined) {
        this.#sayOnce(`Warning: ${firewall.name} on ${address.destination}: ${firewall.warning}`);
      }
      const missing = firewall.entriesFor(needs).filter((entry) => !firewall.has(entry));
      const needless = firewall.own.filter((entry) => !sources.has(sourceOf(entry)));
      return [
        { login, firewall, action: "add", entries: missing },
        { login, firewall, action: "remove", entries: needless },
      ];
    });
  }

  async #logIn(nodes: readonly NodeJson[]): Promise<void> {
    const session = this.#session;
    const unknown = nodes.filter((node) => mayHaveFirewall(node) && !this.#logins.has(node.ID));
    const probed = await mapLimited(unknown, CONCURRENT_MACHINES_MAX, async (node) => {
      const address = sshAddressOf(node);
      // A node that is just being added gets its label soon.
      if (address === undefined) return [];
      const ssh = new Ssh(address, session.env, "never");
      const asked = gatherFactsIfFirewalled(ssh, node, session);
      // A manager that is not known to have a firewall is worth no warning.
      const facts = hasFirewall(node) ? this.#attempt(ssh, asked) : asked.catch(() => undefined);
      return { node, ssh, survey: await facts };
    });
    // One after the other, because each may ask for a password.
    for (const { node, ssh, survey: facts } of probed.flat()) {
      const login = facts && (await this.#attempt(ssh, RemoteShell.open(ssh, facts, session)));
      this.#logins.set(node.ID, login);
    }
  }

  #attempt<T>({ address }: Ssh, work: Promise<T>): Promise<T | undefined> {
    return work.catch((error: unknown) => {
      this.#session.signal.throwIfAborted();
      this.#sayOnce(
        `Warning: a firewall was not updated. ${messageOf(error)}\n  To update it later: swarm-node machine add ${address.url}`,
      );
      return undefined;
    });
  }

  #sayOnce(line: string): void {
    if (!this.#said.has(line)) this.#session.say(line);
    this.#said.add(line);
  }
}

/**
 * Gathers a machine's facts, or returns `undefined` if it has no firewall.
 * @throws MachineFailure, also if it is not the node's.
 */
async function gatherFactsIfFirewalled(
  ssh: Ssh,
  node: NodeJson,
  session: Session,
): Promise<MachineFacts | undefined> {
  const facts = await gatherFacts(ssh, session.signal);
  if (firewallsIn(facts).length === 0) return undefined;
  if ((await fetchNodeInfo(ssh, session)).Swarm.NodeID === node.ID) return facts;
  throw new MachineFailure(ssh.address, `the node of ${nameOf(node)} does not answer there.`);
}
