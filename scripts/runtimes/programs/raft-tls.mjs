// Three members replicate a store of objects, with logs on disk and certificates that are bound to
// their ids.
import { createAddressBook, createPeerTransport, createRaftNode, nodeId } from "@waggle/raft";
import { openFileStore } from "@waggle/raft-storage/file";
import * as identity from "@waggle/swarm-identity";
import { createObjectStore } from "@waggle/swarm-state/store";
import { createTlsTransport } from "@waggle/transport/tls";
import { z } from "zod";

const authority = identity.createAuthority();
const voters = [1, 2, 3].map(nodeId);
const certificateName = (id) => `member-${id}`;
const seeds = {};

async function start(id) {
  const { request, key } = identity.createCertificateRequest();
  const subject = { organization: "test", role: "member", nodeId: certificateName(id) };
  const certificate = identity.issueCertificate(authority, request, subject);
  const tls = createTlsTransport({
    credentials: { certificate, key, roots: [authority.certificate] },
  });
  const addresses = createAddressBook(id, seeds);
  const listen = { host: "127.0.0.1", port: 0 };
  const transport = createPeerTransport({ transport: tls, certificateName, listen, addresses });
  const store = createObjectStore({ kinds: { note: { schema: z.string() } } });
  const node = await createRaftNode({
    id,
    core: { bootstrap: { voters } },
    storage: await openFileStore({ directory: `data-${id}` }),
    transport,
    stateMachine: store,
  });
  store.connect(node);
  seeds[id] = addresses.get(id);
  return { id, store, stop: () => node.stop().then(() => tls.close()) };
}

const members = [];
for (const id of voters) members.push(await start(id));
const patient = { timeoutMs: 60_000 };
for (const { id, store } of members) {
  await store.update((tx) => tx.put("note", `from-${id}`, "hello"), patient);
}
const views = await Promise.all(members.map(({ store }) => store.read(patient)));
console.log(...views.map((view) => view.count("note"))); // prints: 3 3 3
await Promise.all(members.map(({ stop }) => stop()));
