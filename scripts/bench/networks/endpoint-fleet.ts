/**
 * Runs many agents that offer overlay networks, until its input ends. Whenever all of them have received the same number of
 * ready tasks, it prints that number. It prints `quiet` when the addresses of the nodes have arrived.
 *
 * The messages about networks are decoded here, and not passed on. One process cannot store them for thousands of agents.
 *
 *   endpoint-fleet.ts JOIN_TOKEN MANAGER_ADDRESS AGENTS
 */
import { decodeDispatcherMessage } from "../../../packages/swarm-state/src/index.ts";
import type { Connection } from "../../../packages/transport/src/index.ts";
import { startAgents } from "../fleet-agent.ts";

const QUIET_MS = 5_000;
const NODE_MEMBER = Buffer.from('"serviceId":""');

const agents = Number(process.argv[4]);
/** For each number of ready tasks, the agents that know so many. */
const agentsWith = new Map<number, number>([[0, agents]]);
let quiet: NodeJS.Timeout | undefined;

/** Each agent gets the address of each node. These 25 million items are cut off without being decoded. */
function withoutNodes(frame: Uint8Array): Uint8Array {
  const bytes = Buffer.from(frame.buffer, frame.byteOffset, frame.length);
  if (!bytes.includes(NODE_MEMBER)) return frame;
  quiet = quiet?.refresh() ?? setTimeout(() => console.log("quiet"), QUIET_MS);
  return Buffer.concat([bytes.subarray(0, bytes.indexOf(',"dependencies":[')), Buffer.from("}")]);
}

/** Updates the keys of the ready tasks. Returns whether the agent needs the frame. */
function take(frame: Uint8Array, ready: Set<string>): boolean {
  const message = decodeDispatcherMessage(frame);
  if (message.type !== "assignments" || message.mode === "complete") return true;
  const before = ready.size;
  for (const key of message.removedDependencies ?? []) ready.delete(key);
  for (const item of message.dependencies ?? []) {
    if (item.kind === "member" && item.ready) ready.add(`member/${item.id}`);
    else ready.delete(`member/${item.id}`);
  }
  if (ready.size !== before) {
    agentsWith.set(before, agentsWith.get(before)! - 1);
    agentsWith.set(ready.size, (agentsWith.get(ready.size) ?? 0) + 1);
    if (agentsWith.get(ready.size) === agents) console.log(String(ready.size));
  }
  return message.tasks.length + message.removedTaskIds.length > 0;
}

function watched(connection: Connection, ready: Set<string>): Connection {
  async function* frames(): AsyncIterable<Uint8Array> {
    for await (const whole of connection.frames) {
      const frame = withoutNodes(whole);
      if (take(frame, ready)) yield frame;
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
    dial: async ({ address }, { signal }) => watched(await dial(address, signal), ready),
    describe: () => ({ ...description, engine: { ...description.engine, networks: ["overlay"] } }),
  };
});
console.log("joined");
process.stdin.resume().on("end", () => process.exit());
