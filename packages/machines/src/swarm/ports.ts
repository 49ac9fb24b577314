import type { Client, NodeJson } from "@waggle/client";
import { quote } from "@waggle/client/internal";
import { MachineError } from "../errors.ts";
import type { RemoteShell } from "../install/remote-shell.ts";
import { CHECKED_PATHS_MAX } from "../limits.ts";
import { type Session, withProgress } from "../session.ts";
import { nameOf } from "./inventory.ts";
import { isManager, isReady } from "./roles.ts";

/** Time for a machine to connect to a manager's port, before its join. */
const CONNECT_TIMEOUT_MS = 5_000;

/**
 * Sends probes between the node and some others, managers first. @throws if a port is blocked.
 * @param among - The ids of the others to choose from.
 */
export async function checkPorts(
  client: Client,
  node: NodeJson,
  among: ReadonlySet<string>,
  session: Session,
): Promise<void> {
  const others = (await client.nodes.list())
    .filter((other) => other.ID !== node.ID && among.has(other.ID) && isReady(other))
    .sort((a, b) => Number(isManager(b)) - Number(isManager(a)))
    .slice(0, CHECKED_PATHS_MAX);
  if (others.length === 0) return;
  session.say(`Checking the ports between ${nameOf(node)} and ${others.map(nameOf).join(", ")}.`);
  const asked = Promise.all(others.map(({ ID }) => client.nodes.checkPath(node.ID, ID)));
  const checks = (await withProgress(session, () => "probes are under way", asked)).flat();
  const linesOf = (wanted: string): Set<string> =>
    new Set(
      checks
        .filter(({ level }) => level === wanted)
        .map(
          ({ subject, message, fix }) =>
            `  ${subject}: ${message}${fix ? `\n    fix: ${fix}` : ""}`,
        ),
    );
  for (const line of linesOf("warning")) session.say(line);
  const faults = [...linesOf("fault")];
  if (faults.length === 0) return;
  throw new MachineError(
    "network",
    `${nameOf(node)} is in the swarm, but its network does not work:\n${faults.join("\n")}\n` +
      "Fix that, and check your provider's firewall too. Then run this command again.",
  );
}

const CONNECT = `require("net").connect(process.argv[2], process.argv[1], () => process.exit(0)); setTimeout(() => process.exit(1), ${CONNECT_TIMEOUT_MS})`;

/** Whether the machine can open a TCP connection. */
export function canConnect(
  login: RemoteShell,
  node: string,
  host: string,
  port: string,
): Promise<boolean> {
  return login.run([node, "-e", CONNECT, host, port].map(quote).join(" ")).then(
    () => true,
    () => false,
  );
}
