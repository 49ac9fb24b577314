/**
 * Runs many agents that offer overlay networks, until its input ends. They do not configure a kernel. Whenever all of them
 * know the same number of ready tasks, it prints that number. It prints `quiet` when the addresses of nodes have arrived.
 *
 *   endpoint-fleet.ts JOIN_TOKEN MANAGER_ADDRESS AGENTS
 */
import type { Connection } from "../../../packages/transport/src/index.ts";
import { startAgents } from "../fleet-agent.ts";

const QUIET_MS = 5_000;

const agents = Number(process.argv[4]);
/** For each number of ready tasks, the agents that know so many. */
const agentsWith = new Map<number, number>([[0, agents]]);

let quiet: NodeJS.Timeout | undefined;

/** Each agent gets the address of each node. One process cannot decode and keep 25 million of them, so they are cut off. */
function withoutNodes(connection: Connection): Connection {
  async function* frames(): AsyncIterable<Uint8Array> {
    for await (const frame of connection.frames) {
      const bytes = Buffer.from(frame.buffer, frame.byteOffset, frame.length);
      if (bytes.includes('"serviceId":""')) {
        quiet = quiet?.refresh() ?? setTimeout(() => console.log("quiet"), QUIET_MS);
        const rest = bytes.subarray(0, bytes.indexOf(',"dependencies":['));
        yield Buffer.concat([rest, Buffer.from("}")]);
      } else yield frame;
    }
  }
  const { protocol, remote, keyId, closed } = connection;
  return {
    ...{ protocol, remote, keyId, closed, frames: frames() },
    send: (frame) => connection.send(frame),
    close: () => connection.close(),
    destroy: (reason) => connection.destroy(reason),
  };
}

await startAgents(process.argv.slice(2), ({ description, dial }) => {
  const ready = new Set<string>();
  return {
    dial: async ({ address }, { signal }) => withoutNodes(await dial(address, signal)),
    describe: () => ({ ...description, engine: { ...description.engine, networks: ["overlay"] } }),
    onNetworks: ({ complete, changed, removed }) => {
      const before = ready.size;
      if (complete) ready.clear();
      for (const key of removed) ready.delete(key);
      for (const item of changed) {
        if (item.kind !== "member" || item.serviceId === "") continue;
        if (item.ready) ready.add(`member/${item.id}`);
        else ready.delete(`member/${item.id}`);
      }
      if (ready.size === before) return;
      agentsWith.set(before, agentsWith.get(before)! - 1);
      agentsWith.set(ready.size, (agentsWith.get(ready.size) ?? 0) + 1);
      if (agentsWith.get(ready.size) === agents) console.log(String(ready.size));
    },
  };
});
console.log("joined");
process.stdin.resume().on("end", () => process.exit());
