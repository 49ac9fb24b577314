// `npm start`: builds swarm-node and runs its demo. Needs nothing but the Node and npm of this
// machine.
import "../apps/swarm-node/bundler/bundle.mjs";

process.argv.splice(2, 0, "demo");
await import("../apps/swarm-node/bin/swarm-node.cjs");
