/**
 * Runs many agents, until its input ends. After a line of input they offer overlay networks, and it
 * prints `entered` when the addresses of the nodes have arrived. Whenever all agents have received
 * the same number of ready tasks, it prints that number.
 *
 * The messages about networks are decoded here, and not passed on. One process cannot store them
 * for thousands of agents.
 *
 *   endpoint-fleet.ts JOIN_TOKEN MANAGER_ADDRESS AGENTS
 */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { decodeDispatcherMessage } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import { startAgents } from "../fleet-agent.ts";

const POLL_MS = 100;
/**
 * Agents that enter the network together. They share one event loop, and would answer too late with
 * more.
 */
const ENTERING = 100;
const NODE_MEMBER = Buffer.from('"serviceId":""');

const agents = Number(process.argv[4]);
/** For each number of ready tasks, the agents that know so many. */
const agentsWith = new Map<number, number>([[0, agents]]);
/** Addresses of nodes that the agents have received. */
let addresses = 0;
let entered = 0;

/**
 * Each agent gets the address of each node. These 25 million items are cut off without being
 * decoded.
 */
function withoutNodes(frame: Uint8Array): Uint8Array {
  const bytes = Buffer.from(frame.buffer, frame.byteOffset, frame.length);
  let at = bytes.indexOf(NODE_MEMBER);
  if (at < 0) return frame;
  for (; at >= 0; at = bytes.indexOf(NODE_MEMBER, at + 1)) addresses += 1;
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

let started = 0;
const fleet = await startAgents(process.argv.slice(2), ({ description, dial }) => {
  const ready = new Set<string>();
  const number = (started += 1);
  const withOverlay = { ...description, engine: { ...description.engine, networks: ["overlay"] } };
  return {
    dial: async ({ address }, { signal }) => watched(await dial(address, signal), ready),
    describe: () => (number <= entered ? withOverlay : description),
  };
});
console.log("joined");
await once(
  process.stdin.on("end", () => process.exit()),
  "data",
);
while (entered < agents) {
  const group = fleet.slice(entered, entered + ENTERING);
  entered += group.length;
  for (const agent of group) agent.refreshDescription();
  while (addresses < entered ** 2) await sleep(POLL_MS);
}
console.log("entered");
