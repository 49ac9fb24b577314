// One member of a replicated key-value store. README.md in this folder tells how to run it.
import type { Member } from "@waggle/gossip-swim";
import type { AddressInfo } from "node:net";
import { hkdfSync } from "node:crypto";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { createKeyRing, startSwimMember } from "@waggle/gossip-swim/node";
import { createAddressBook, createPeerTransport, createRaftNode, nodeId } from "@waggle/raft";
import { openFileStore } from "@waggle/raft-storage/file";
import { formatAddress, parseAddress } from "@waggle/transport";
import { createTcpTransport } from "@waggle/transport/node";
import { createSealedTransport } from "@waggle/transport/sealed";
import { serve } from "./http.ts";
import { addMembers, exportValues } from "./jobs.ts";
import { Store } from "./store.ts";

const { values: flags } = parseArgs({
  options: {
    id: { type: "string" },
    init: { type: "boolean", default: false },
    join: { type: "string", multiple: true, default: [] },
    gossip: { type: "string", default: "127.0.0.1:0" },
    http: { type: "string", default: "0" },
    data: { type: "string", default: "data" },
  },
});
const secret = process.env["KV_SECRET"];
if (flags.id === undefined || !secret) {
  console.error("usage: KV_SECRET=… node main.ts --id NUMBER [--init] [--join HOST:PORT]");
  process.exit(2);
}
const id = nodeId(Number(flags.id));
const listen = parseAddress(flags.gossip);
const keyFor = (use: string) => new Uint8Array(hkdfSync("sha256", secret, "", use, 32));

// Raft, on any free port.
const store = new Store();
const addresses = createAddressBook(id);
const keys = [{ id: "raft", secret: keyFor("raft") }];
const sealed = createSealedTransport(createTcpTransport(), { keys });
const node = await createRaftNode({
  id,
  core: { bootstrap: flags.init ? { voters: [id] } : undefined },
  storage: await openFileStore({
    directory: join(flags.data, `member-${id}`),
    witnessFile: join(flags.data, `member-${id}.witness`),
  }),
  transport: createPeerTransport({ transport: sealed, listen: { ...listen, port: 0 }, addresses }),
  stateMachine: store,
});
node.subscribe((event) => {
  if (event.type !== "failed") return;
  console.error(event.error);
  process.exitCode = 1;
});

// Gossip tells each member the ids and the Raft addresses of the others.
const gossip = await startSwimMember({
  name: String(id),
  listen,
  meta: Buffer.from(formatAddress(addresses.get(id)!)),
  keyRing: createKeyRing([keyFor("gossip")]),
});
const learn = ({ name, meta }: Member) =>
  addresses.set(Number(name), parseAddress(Buffer.from(meta).toString()));
gossip.driver.subscribe(({ type, member }) => {
  if (type === "join" || type === "update") learn(member);
});
if (flags.join.length > 0) {
  await gossip.driver.join(flags.join.map(parseAddress)).catch((error: unknown) => {
    console.log(`still looking for the others: ${String(error)}`);
  });
}

const server = await serve(node, store, Number(flags.http));
const { port } = server.address() as AddressInfo;
console.log(`member ${id}: http://127.0.0.1:${port}, gossip ${formatAddress(gossip.address)}`);
for (const name of ["SIGINT", "SIGTERM"]) process.once(name, () => void node.stop());

try {
  // These resolve when the node begins to stop.
  await Promise.all([
    node.whileLeader((tenure) => addMembers(node, gossip.driver, tenure)),
    node.whileLeader((tenure) => exportValues(store, join(flags.data, "exports"), tenure)),
  ]);
} finally {
  server.close();
  await node.stop();
  await Promise.all([gossip.close(), sealed.close()]);
}
