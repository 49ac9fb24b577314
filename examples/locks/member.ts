// One member of the service. README.md describes its options.
import { hkdfSync } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { createKeyRing, startSwimMember } from "@waggle/gossip-swim/node";
import { createAddressBook, createPeerTransport, createRaftNode, nodeId } from "@waggle/raft";
import { openFileStore } from "@waggle/raft-storage/file";
import { createObjectStore } from "@waggle/swarm-state/store";
import { formatAddress, parseAddress } from "@waggle/transport";
import { createTcpTransport } from "@waggle/transport/node";
import { createSealedTransport } from "@waggle/transport/sealed";
import { serve } from "./http.ts";
import { createRoutes } from "./routes.ts";
import { kinds } from "./store.ts";

const { values: flags } = parseArgs({
  options: {
    id: { type: "string" },
    founders: { type: "string" },
    join: { type: "string" },
    gossip: { type: "string", default: "127.0.0.1:7946" },
    http: { type: "string", default: "127.0.0.1:8000" },
    data: { type: "string", default: "data" },
  },
});
const secret = process.env["LOCKS_SECRET"];
if (flags.id === undefined || !secret) throw new Error("pass --id NUMBER, and set LOCKS_SECRET");
const id = nodeId(Number(flags.id));
const voters = flags.founders?.split(",").map((each) => nodeId(Number(each)));
const listen = parseAddress(flags.gossip);
const keyFor = (use: string) => new Uint8Array(hkdfSync("sha256", secret, "", use, 32));

// Raft replicates the store, over encrypted connections on any free port.
const store = createObjectStore({ kinds });
const addresses = createAddressBook(id);
const keys = [{ id: "raft", secret: keyFor("raft") }];
const transport = createSealedTransport(createTcpTransport(), { keys });
const raft = await createRaftNode({
  id,
  core: { bootstrap: voters && { voters } },
  storage: await openFileStore({ directory: join(flags.data, `member-${id}`) }),
  transport: createPeerTransport({ transport, listen: { ...listen, port: 0 }, addresses }),
  stateMachine: store,
  snapshots: { intervalEntries: 100_000 },
});
store.connect(raft);
raft.subscribe((event) => {
  if (event.type === "failed") console.error(event.error);
});

// Gossip finds the other members, and tells their Raft addresses.
const gossip = await startSwimMember({
  name: String(id),
  listen,
  meta: Buffer.from(formatAddress(addresses.get(id)!)),
  keyRing: createKeyRing([keyFor("gossip")]),
});
gossip.driver.subscribe(({ type, member }) => {
  if (type !== "join" && type !== "update") return;
  addresses.set(Number(member.name), parseAddress(Buffer.from(member.meta).toString()));
});
if (flags.join !== undefined) {
  gossip.driver.join(flags.join.split(",")).catch((error: unknown) => {
    console.log(`member ${id} still looks for the others: ${String(error)}`);
  });
}

const server = serve(createRoutes(store, raft));
server.listen(flags.http.includes("/") ? { path: flags.http } : parseAddress(flags.http));
await once(server, "listening");
console.log(`member ${id} serves ${flags.http}, pid ${process.pid}`);
for (const name of ["SIGINT", "SIGTERM"]) process.on(name, () => void raft.stop());

// This resolves when the member is stopped or removed, or has failed.
await raft.whileLeader(() => undefined);
await raft.stop();
server.close().closeAllConnections();
await Promise.all([gossip.close(), transport.close()]);
if (raft.status().state === "failed") process.exitCode = 1;
