import { runProgram } from "../protocols/doctor/run-program.ts";
import { CONNECTIONS_PAUSE_MS_MAX } from "../task-networks/limits.ts";

const TABLE = "inet waggle_pause";

/**
 * Drops the first packet of each new TCP connection to these ports. Clients send it again after a
 * second, so they are late but not refused. The kernel ends the pause by itself if this process
 * dies. Resolves to a function that ends it earlier.
 */
export async function pauseConnections(ports: readonly number[]): Promise<() => Promise<unknown>> {
  const run = (...commands: string[]): Promise<unknown> =>
    runProgram("nft", ["-f", "-"], `${commands.join("\n")}\n`);
  const remove = [`add table ${TABLE}`, `delete table ${TABLE}`];
  await run(
    ...remove,
    `add table ${TABLE}`,
    `add set ${TABLE} ports { type inet_service; timeout ${CONNECTIONS_PAUSE_MS_MAX}ms; }`,
    `add element ${TABLE} ports { ${ports.join(", ")} }`,
    `add chain ${TABLE} pause { type filter hook input priority 0; }`,
    `add rule ${TABLE} pause tcp dport @ports tcp flags & (syn | ack) == syn drop`,
  );
  return () => run(...remove);
}
