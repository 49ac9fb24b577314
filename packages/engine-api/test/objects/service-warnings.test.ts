import { defaultTaskSpec, type Mount, type ServiceSpec } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { serviceWarnings } from "../../src/objects/service-warnings.ts";

function service(mount: Partial<Mount>, constraints: readonly string[] = []): ServiceSpec {
  const mounts: Mount[] = [
    { type: "volume", source: "data", target: "/data", readOnly: false, ...mount },
  ];
  const task = defaultTaskSpec({ image: "redis", mounts });
  return {
    name: "db",
    labels: {},
    task: { ...task, placement: { ...task.placement, constraints } },
    mode: { type: "replicated", replicas: 1 },
    update: undefined,
    rollback: undefined,
    endpoint: undefined,
  };
}

test("a volume that is local to a node causes a warning", () => {
  expect(serviceWarnings(service({}))).toEqual([
    expect.stringContaining("The data of volume data stay on the node that the task runs on"),
  ]);
});

test.each([
  ["shared storage", service({ volume: { driver: { name: "", options: { type: "nfs" } } } })],
  ["another driver", service({ volume: { driver: { name: "rexray", options: {} } } })],
  ["a bind mount", service({ type: "bind", source: "/srv" })],
  ["a service that stays on its node", service({}, ["node.hostname==db1"])],
  ["a standby", { ...service({}), labels: { "waggle.standby.every": "5m" } }],
])("%s causes no warning", (_name, spec) => {
  expect(serviceWarnings(spec)).toBeNull();
});

test("a volume that has a pin causes a warning only for a service that ignores pins", () => {
  const pins = { names: ["data"] };
  expect(serviceWarnings(service({}), pins)).toBeNull();
  const ignoring = { ...service({}), labels: { "waggle.pin-volumes": "false" } };
  expect(serviceWarnings(ignoring, pins)).toHaveLength(1);
});
