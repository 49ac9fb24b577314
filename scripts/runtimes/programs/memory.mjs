// The store in memory, and the contract of transports in memory. The cases for stores need Node.
import { bootstrapState } from "@waggle/raft-core";
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { createMemoryNetwork } from "@waggle/transport/memory";
import { datagramCases, limitCases, streamCases } from "@waggle/transport/testing";

const store = createMemoryStore();
const entries = [1, 2].map((index) => ({ kind: "normal", term: 1, index, data: Uint8Array.of(7) }));
await store.append({ hardState: { term: 1, vote: 1, commit: 2 }, entries, sync: true });
const { confState } = bootstrapState([1]).snapshot;
async function* chunks() {
  yield Uint8Array.of(1, 4);
}
await store.saveSnapshot({ index: 2, term: 1, confState }, chunks(), { truncateLog: false });
await store.compact(2);
const snapshot = await store.openSnapshot();
for await (const chunk of snapshot.chunks()) console.log(chunk.join("")); // prints: 14
await store.close();

const limits = {
  frameBytesMax: 256 * 1024,
  datagramBytesMax: 1200,
  inboundBytesMax: 256 * 1024,
  outboundBytesMax: 512 * 1024,
};
const setup = async () => {
  const network = createMemoryNetwork({ limits });
  return {
    left: network.transport("left"),
    right: network.transport("right"),
    leftAddress: { host: "left", port: 0 },
    rightAddress: { host: "right", port: 0 },
    limits,
  };
};
for (const { run } of [...streamCases, ...datagramCases, ...limitCases]) await run({ setup });
console.log("passed"); // prints: passed
