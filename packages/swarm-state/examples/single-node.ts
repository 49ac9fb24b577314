// A store on one node without Raft. Run: node --conditions=@waggle/source examples/single-node.ts
import {
  createLocalProposer,
  createSwarmStore,
  defaultServiceSpec,
  defaultTaskSpec,
} from "@waggle/swarm-state";
import type { ObjectDraft, Service } from "@waggle/swarm-state";

const task = defaultTaskSpec({ image: "process", command: ["/bin/sleep"], args: ["60"] });

const web: ObjectDraft<Service> = {
  kind: "service",
  id: "0h2gq5zf8kx1mw7c3b9r4tj6n",
  spec: defaultServiceSpec({ name: "web", task, mode: { type: "replicated", replicas: 2 } }),
  specVersion: 0,
  previousSpec: undefined,
  previousSpecVersion: undefined,
  updateStatus: undefined,
};

/**
 * Creates a service and scales it before the first write is committed. Returns a log of the events.
 */
export async function main(): Promise<string[]> {
  const lines: string[] = [];
  const proposer = createLocalProposer();
  const store = createSwarmStore({ proposer, now: () => Date.now() });
  proposer.bind((index, data) => store.apply(index, data));
  store.subscribe(({ index, changes }) => {
    for (const { type, object } of changes) lines.push(`${index}: ${type} ${object.kind}`);
  });
  store.startLeading();

  const created = store.update((tx) => tx.create(web));
  const scaled = store.update((tx) => {
    const service = tx.byName("service", "web");
    if (service === undefined) return 0;
    tx.update({ ...service, spec: { ...service.spec, mode: { type: "replicated", replicas: 5 } } });
    return 5;
  });
  await created;
  lines.push(`replicas: ${await scaled}`);
  const service = store.view().byName("service", "WEB");
  lines.push(`version: ${service?.version ?? "none"}`);
  return lines;
}

if (process.argv[1] === import.meta.filename) console.log((await main()).join("\n"));
