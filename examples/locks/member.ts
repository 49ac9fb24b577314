// One member of the service. README.md describes its options.
import { once } from "node:events";
import { parseArgs } from "node:util";
import { startStore } from "@waggle/store";
import { parseAddress } from "@waggle/transport";
import { serve } from "./http.ts";
import { createRoutes } from "./routes.ts";
import { kinds } from "./store.ts";

const { values: flags } = parseArgs({
  options: {
    name: { type: "string", default: "127.0.0.1" },
    peers: { type: "string", default: "127.0.0.1:7100" },
    http: { type: "string", default: "127.0.0.1:8000" },
    data: { type: "string", default: "data" },
  },
});

const store = await startStore({
  kinds,
  directory: flags.data,
  name: flags.name,
  peers: flags.peers.split(","),
  secret: process.env["LOCKS_SECRET"],
  snapshots: { intervalEntries: 100_000 },
});
for (const name of ["SIGINT", "SIGTERM"]) process.on(name, () => void store.close());

const server = serve(createRoutes(store));
server.listen(flags.http.includes("/") ? { path: flags.http } : parseAddress(flags.http));
await once(server, "listening");
console.log(`${flags.name} serves ${flags.http}, pid ${process.pid}`);

const failure = await store.closed;
server.close().closeAllConnections();
if (failure !== undefined) process.exitCode = 1;
