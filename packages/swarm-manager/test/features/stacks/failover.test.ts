import type { ContainerSpec } from "@waggle/swarm-state";
import {
  HOST_ACCESS_FEATURE,
  VOLUME_LEASES_FEATURE,
  VOLUMES_FEATURE,
} from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { named, StagedData } from "./staged-data.ts";
import { service, stack } from "./staged-stack.ts";

const AUTO = { "waggle.standby.every": "30s", "waggle.standby.failover": "auto" };
const driver = { name: "overlay", options: {} } as const;
const BACK = {
  name: "back",
  labels: {},
  driver,
  internal: false,
  attachable: false,
  ingress: false,
};

interface Case {
  readonly labels?: Record<string, string>;
  readonly container?: Partial<ContainerSpec>;
  readonly names?: readonly string[];
  /** The nodes that run this release. */
  readonly updated?: readonly string[];
  readonly isDeployed?: boolean;
}

async function plan({ labels, container, isDeployed, ...more }: Case) {
  const { names = ["db"], updated = ["a", "b", "c"] } = more;
  const data = await StagedData.start();
  const features = [HOST_ACCESS_FEATURE, VOLUMES_FEATURE, VOLUME_LEASES_FEATURE];
  const engine = {
    version: "28",
    labels: {},
    executors: ["docker"],
    networks: ["overlay"],
    features,
  };
  for (const node of updated) await data.staged.swarm.connect(node, { engine });
  const services = names.map((name) =>
    service(name, "1", {
      labels: { ...AUTO, ...labels },
      container: { image: "postgres", mounts: [named(`${name}-rows`)], ...container },
      networks: container?.engineNetwork ? [] : [{ name: "back", aliases: [] }],
    }),
  );
  const spec = { ...stack(services), networks: [BACK] };
  if (isDeployed) await data.staged.deploy(spec);
  return data.plan(spec);
}

test("a plan states the price of automatic failover", async () => {
  expect((await plan({})).warnings.join("\n")).toMatch(
    /writes since the last copy are then set aside.* 30 s old, and at most 5 min.* cut off .* stops db within 25 s/,
  );
});

test("only the plan that turns automatic failover on states its price", async () => {
  expect((await plan({ isDeployed: true })).warnings.join()).not.toContain("set aside");
});

test("a plan says once what applies to several services, and names them", async () => {
  const { warnings } = await plan({ names: ["db", "files", "queue"] });
  expect(warnings.filter((text) => text.includes("set aside"))).toEqual([
    expect.stringMatching(/^Each of db, files, queue fails over by itself.* stops them within/),
  ]);
});

test.each<[Case, string]>([
  [{ container: { engineNetwork: "host" } }, "db uses the network of its host"],
  [{ container: { engineNetwork: "none" } }, "db is in no overlay network"],
  [{ container: { privileged: true } }, "db is privileged"],
  [{ container: { capabilityAdd: ["CAP_NET_ADMIN"] } }, "db has the capability CAP_NET_ADMIN"],
  [
    { names: ["kv1", "kv2", "kv3"], labels: { "waggle.cluster": "kv" } },
    "kv1 is a member of a cluster",
  ],
  [{ updated: ["a", "b"] }, "node c cannot fence tasks"],
  [{ labels: { "waggle.standby.failover": "yes" } }, "must be auto or manual"],
  [{ labels: { "waggle.standby.max-age": "10s" } }, "at least the interval"],
])("automatic failover is refused with %j", async (given, message) => {
  await expect(plan(given)).rejects.toThrow(message);
});
