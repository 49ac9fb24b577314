import { connect } from "node:net";
import { setImmediate } from "node:timers/promises";
import type { Flow } from "../core/flows.ts";
import { WOKEN_CLIENTS_AT_ONCE_MAX, WOKEN_CLIENTS_MAX } from "../limits.ts";
import type { HostSystem } from "../system.ts";

/** Name of the table that exists while clients are woken. */
export function wakeTable(table: string): string {
  return `${table}_wake`;
}

/**
 * Makes the clients of TCP connections send a packet. Otherwise a client that only waits for a
 * response from a lost host would wait forever: the rules can reset a connection only in reply to a
 * packet, which has the needed sequence number.
 *
 * Each client gets a SYN that belongs to its connection, and responds with an ACK (RFC 5961). Node
 * cannot send raw packets. So it connects to the client's port, and a temporary rule replaces the
 * source of that SYN.
 *
 * @returns The error, if any.
 */
export async function wakeClients(
  system: HostSystem,
  { family, table }: { readonly family: "ip" | "ip6"; readonly table: string },
  all: readonly Flow[],
): Promise<string | undefined> {
  const byClient = all.slice(0, WOKEN_CLIENTS_MAX).map((flow) => [clientOf(flow), flow] as const);
  const flows = [...new Map(byClient).values()];
  if (flows.length === 0) return undefined;
  const name = `${family} ${wakeTable(table)}`;
  const client = `${family} daddr . tcp dport`;
  const elements = (valueOf: (flow: Flow) => string | number): string =>
    flows.map((flow) => `${clientOf(flow)} : ${valueOf(flow)}`).join(", ");
  const removal = `add table ${name}\ndelete table ${name}\n`;
  const { exitCode, errors } = await system.run(
    "nft",
    ["-f", "-"],
    `${removal}table ${name} {
      map addresses { typeof ${client} : ${family} saddr; elements = { ${elements((flow) => flow.destination)} }; }
      map ports { typeof ${client} : tcp sport; elements = { ${elements((flow) => flow.port)} }; }
      chain output {
        type filter hook output priority raw; policy accept;
        tcp flags & (syn | ack) == syn ${family} saddr set ${client} map @addresses tcp sport set ${client} map @ports notrack
      }
    }\n`,
  );
  if (exitCode !== 0) return errors.split("\n", 1).join("");
  while (flows.length > 0) {
    const sockets = flows
      .splice(0, WOKEN_CLIENTS_AT_ONCE_MAX)
      .map((flow) => connect(flow.clientPort, flow.client).on("error", () => undefined));
    await setImmediate();
    for (const socket of sockets) socket.destroy();
  }
  await system.run("nft", ["-f", "-"], removal);
  return undefined;
}

function clientOf({ client, clientPort }: Flow): string {
  return `${client} . ${clientPort}`;
}
