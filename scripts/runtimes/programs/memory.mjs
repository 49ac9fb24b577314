// The contracts of stores and transports, in memory. Browsers have no `node:test`.
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { complianceCases } from "@waggle/raft-storage/testing";
import { createMemoryNetwork } from "@waggle/transport/memory";
import { datagramCases, limitCases, streamCases } from "@waggle/transport/testing";

// This case is about the `Buffer` of Node, which browsers lack.
const NEEDS_BUFFER = "keeps a snapshot whose source uses its buffer again";

for (const { name, needsReopen, run } of complianceCases)
  if (!needsReopen && name !== NEEDS_BUFFER) await run({ open: async () => createMemoryStore() });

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
