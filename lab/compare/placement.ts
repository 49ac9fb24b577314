import { waitUntil } from "@waggle/local-swarm/testing";
import { type Body, create, serviceWith, type Task, tasksIn, update } from "./objects.ts";
import type { Side } from "./side.ts";

const replicas = (count: number, change: Body = {}): Body => ({
  "Mode.Replicated.Replicas": count,
  ...change,
});

/** Services on any node, with the states of their tasks. */
const SERVICES: Readonly<Record<string, readonly [Body, ...string[]]>> = {
  spread: [replicas(2), "running", "running"],
  global: [
    {
      "Mode.Global": {},
      "TaskTemplate.ContainerSpec.Mounts": [
        { Type: "volume", Target: "/m", VolumeOptions: { Labels: { anonymous: "yes" } } },
      ],
    },
    ...["running", "running"],
  ],
  limited: [
    replicas(3, { "TaskTemplate.Placement.MaxReplicas": 1 }),
    ...["running", "running", "pending"],
  ],
  port: [
    replicas(3, {
      "EndpointSpec.Ports": [{ TargetPort: 80, PublishedPort: 8082, PublishMode: "host" }],
    }),
    ...["running", "running", "pending"],
  ],
};

/** Where tasks run, also after a node is drained, and what a removed service leaves. */
export async function placement(side: Side): Promise<void> {
  for (const [name, [change, ...states]] of Object.entries(SERVICES)) {
    await create(side, "service", serviceWith(name, { "TaskTemplate.Placement": {}, ...change }));
    await notePlaces(side, name, name, states);
  }
  await update(side, "/nodes/h2", { Availability: "drain" });
  await notePlaces(side, "drained/spread", "spread", ["running", "running", "shutdown"]);
  await notePlaces(side, "drained/global", "global", ["running", "shutdown"]);
  await update(side, "/nodes/h2", { Availability: "active" });
  await notePlaces(side, "active/global", "global", ["running", "running", "shutdown"]);

  for (const name of Object.keys(SERVICES)) await side.must(`DELETE /services/${name}`);
  await waitUntil("the anonymous volumes to be removed", async () => {
    const line = 'GET /volumes?filters={"label":["anonymous"]}';
    return (await side.must<{ Volumes: unknown[] }>(line)).Volumes.length === 0 ? true : undefined;
  });
}

/** Without slots, because any of them may be on any node. */
async function notePlaces(
  side: Side,
  key: string,
  service: string,
  states: readonly string[],
): Promise<void> {
  const describe = ({ NodeID = "", DesiredState, Status }: Task): string =>
    side.withLabels(`${NodeID} ${DesiredState} ${Status.State} ${Status.Err ?? ""}`);
  const tasks = await waitUntil(`the reason for pending tasks of ${service}`, async () => {
    const all = [...(await tasksIn(side, service, ...states)).values()];
    const isOpen = ({ Status }: Task) => Status.State === "pending" && Status.Err === undefined;
    return all.some(isOpen) ? undefined : all;
  });
  side.note(key, tasks.map(describe).sort());
}
