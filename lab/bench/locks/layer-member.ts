// A member with only the lower layers of examples/locks. A client sends a line `KEY VALUE`, and
// gets an empty line once that is written. The member prints a line when it becomes the leader.
// Usage: layer-member.ts raft|encryption|store ID PEER_PORTS CLIENT_PORT DIRECTORY
import { once } from "node:events";
import { createServer } from "node:net";
import { createPeerTransport, createRaftNode, nodeId, type StateMachine } from "@waggle/raft";
import { openFileStore } from "@waggle/raft-storage/file";
import { createObjectStore, type Validator } from "@waggle/swarm-state/store";
import { createTcpTransport } from "@waggle/transport/node";
import { createSealedTransport } from "@waggle/transport/sealed";

const [layer, id, peerPorts = "", clientPort, directory = ""] = process.argv.slice(2);
const host = "127.0.0.1";
const resolve = (member: number) => ({ host, port: Number(peerPorts.split(",")[member - 1]) });

const schema: Validator = {
  "~standard": { version: 1, vendor: "lab", validate: (value) => ({ value }) },
};
const store = layer === "store" ? createObjectStore({ kinds: { config: { schema } } }) : undefined;
const stateless: StateMachine = {
  apply: (entries) => entries.map(() => undefined),
  snapshot: () => new Blob(["empty"]).stream(),
  restore: () => Promise.resolve(),
};

const keys = [{ id: "raft", secret: new Uint8Array(32).fill(1) }];
const tcp = createTcpTransport();
const transport = layer === "raft" ? tcp : createSealedTransport(tcp, { keys });
const raft = await createRaftNode({
  id: nodeId(Number(id)),
  core: { bootstrap: { voters: [1, 2, 3].map(nodeId) } },
  storage: await openFileStore({ directory }),
  transport: createPeerTransport({ transport, listen: resolve(Number(id)), resolve }),
  stateMachine: store ?? stateless,
  snapshots: { intervalEntries: 100_000 },
});
store?.connect(raft);

function write(line: string): Promise<unknown> {
  if (store === undefined) return raft.submit(Buffer.from(line));
  const [key = "", value] = line.trimEnd().split(" ");
  return store.update((tx) => tx.put("config", key, value));
}

const server = createServer({ noDelay: true }, (socket) => {
  let line = "";
  socket.on("error", () => undefined);
  socket.on("data", (chunk) => {
    line += String(chunk);
    if (!line.endsWith("\n")) return;
    write(line).then(
      () => socket.write("\n"),
      () => socket.write("failed\n"),
    );
    line = "";
  });
});
await once(server.listen(Number(clientPort), host), "listening");
await raft.whileLeader(() => console.log("leader"));
