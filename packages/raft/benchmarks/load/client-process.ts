// The clients of a benchmark, as one process apart from all members. Its order comes as JSON, its
// report leaves as JSON.
import type { LoadOrder } from "./order.ts";
import type { Target } from "./target.ts";
import { applyLoad } from "./apply-load.ts";
import { openEtcdTarget } from "./etcd-target.ts";
import { openWaggleTarget } from "./waggle-target.ts";

const order = JSON.parse(process.argv[2] ?? "null") as LoadOrder;
const open = order.system === "etcd" ? openEtcdTarget : openWaggleTarget;
const targets: Target[] = [];
for (let at = 0; at < order.connections; at += 1) {
  targets.push(await open(order.ports[at % order.ports.length]!));
}
console.log(JSON.stringify(await applyLoad(targets, order)));
process.exit(0);
