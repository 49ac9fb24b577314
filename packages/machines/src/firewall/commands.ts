// Runs ufw and firewall-cmd on a machine.
import type { RemoteShell } from "../install/remote-shell.ts";
import { markedValues } from "../install/machine-facts.ts";
import { type Session, withProgress } from "../session.ts";
import { LINE_MARK } from "../setup-messages.ts";
import { readFirewalld, SHOW_FIREWALLD } from "./firewalld.ts";
import { type Firewall, sourceOf } from "./rules.ts";
import { readUfw, SHOW_UFW } from "./ufw.ts";

/** Time for ufw or firewalld to list its rules, or to change them. */
const FIREWALL_TIMEOUT_MS = 300_000;

const SHOW = String.raw`
mark() { printf '\n%s\n' "$shown" | sed "2,\$s/^/${LINE_MARK}$1 /"; }
if command -v ufw; then shown=$(${SHOW_UFW}); mark ufw; fi
if [ -d /run/firewalld ] && firewall-cmd --state 2>/dev/null; then shown=$(${SHOW_FIREWALLD}); mark firewalld; fi`;

/**
 * A shell snippet that takes a file lock. ufw reads its rules before it takes its own lock, so one
 * of two calls at the same time loses its change. Only root can open this file.
 */
const ACQUIRE_LOCK =
  "if [ -r /etc/ufw/before.rules ] && command -v flock; then exec 9</etc/ufw/before.rules; flock 9; fi";

/**
 * Reads the machine's firewalls, which needs root. Finds ufw even while it is off, and firewalld
 * only while it runs.
 * @throws MachineFailure
 */
export async function readFirewalls(login: RemoteShell): Promise<Firewall[]> {
  const output = await run(login, SHOW);
  return Object.entries({ ufw: readUfw, firewalld: readFirewalld }).flatMap(([name, read]) => {
    const lines = markedValues(output, name);
    return lines.length === 0 ? [] : read(lines.join("\n"));
  });
}

/** Rules to add or to remove on one machine. */
export interface FirewallChange {
  readonly login: RemoteShell;
  readonly firewall: Firewall;
  readonly action: "add" | "remove";
  readonly entries: readonly string[];
}

/**
 * Adds or removes rules on a machine.
 *
 * @throws MachineFailure
 */
export async function changeFirewall(
  { login, firewall, action, entries }: FirewallChange,
  session: Session,
): Promise<void> {
  if (entries.length === 0) return;
  const where = `${firewall.name} on ${login.ssh.address.destination}`;
  const script = firewall.commandsTo(action, entries).join("\n");
  await withProgress(session, () => `waiting for ${where}`, run(login, script));
  const sources = new Set(entries.map(sourceOf));
  const rules = sources.has(undefined)
    ? "Waggle's rules"
    : `the rules for ${[...sources].join(", ")}`;
  session.say(action === "add" ? `Added ${rules} to ${where}.` : `Removed ${rules} from ${where}.`);
}

/** Runs a script from standard input, because it can be too long for an argument. */
function run(login: RemoteShell, script: string): Promise<string> {
  const seconds = FIREWALL_TIMEOUT_MS / 1000;
  return login.run(
    `LC_ALL=C LANGUAGE=C PATH=$PATH:/usr/sbin:/sbin timeout ${seconds} sh -e; code=$?;` +
      ` [ $code != 124 ] || echo "the firewall did not finish in ${seconds} s" >&2; exit $code`,
    [`{ ${ACQUIRE_LOCK}\n${script}\n} </dev/null\n`],
  );
}
