import { DEFAULT_UPDATE_CONFIG, type Mount, type ServiceSpec } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { openControl, refused } from "../../support/control.ts";
import { serviceSpec } from "../../support/samples.ts";

const endpoint = (
  mode: "vip" | "dnsrr",
  ...published: readonly number[]
): NonNullable<ServiceSpec["endpoint"]> => ({
  mode,
  ports: published.map((publishedPort) => ({
    name: "",
    protocol: "tcp",
    targetPort: 80,
    publishedPort,
    publishMode: "ingress",
  })),
});
const withTask = (change: Partial<ServiceSpec["task"]>): ServiceSpec =>
  serviceSpec("web", { task: { ...serviceSpec().task, ...change } });
const withImage = (image: string): ServiceSpec =>
  withTask({ container: { ...serviceSpec().task.container, image } });
const withContainer = (change: Partial<ServiceSpec["task"]["container"]>): ServiceSpec =>
  withTask({ container: { ...serviceSpec().task.container, ...change } });
const mount = (target: string, source = "data"): Mount => ({
  type: "volume",
  source,
  target,
  readOnly: false,
});
const withAddress = (address: string, publishMode: "host" | "ingress") => {
  const port = { name: "", protocol: "tcp", targetPort: 80, publishedPort: 80 } as const;
  return serviceSpec("web", {
    endpoint: { mode: "vip", ports: [{ ...port, publishMode, address }] },
  });
};
const withConstraint = (text: string): ServiceSpec =>
  withTask({ placement: { ...serviceSpec().task.placement, constraints: [text] } });
const withUpdate = (change: Partial<NonNullable<ServiceSpec["update"]>>): ServiceSpec =>
  serviceSpec("web", {
    update: { ...DEFAULT_UPDATE_CONFIG, ...change },
  });

test.each<[string, ServiceSpec]>([
  ["meta: name must be provided", serviceSpec("")],
  [
    'name must be valid as a DNS name component: letters, digits, and within it "-" and "_", not "not a name"',
    serviceSpec("not a name"),
  ],
  ["name must be valid as a DNS name component", serviceSpec("ends-")],
  ["name must be valid as a DNS name component", serviceSpec(`${"a".repeat(62)}!`)],
  ["name must be 63 characters or fewer", serviceSpec("a".repeat(64))],
  ["ContainerSpec: image reference must be provided", withImage("")],
  ['ContainerSpec: "BAD IMAGE" is not a valid repository/tag', withImage("BAD IMAGE")],
  ['ContainerSpec: "Upper" is not a valid repository/tag', withImage("Upper")],
  [
    "invalid cpu value 5e-09: Must be at least 0.001",
    withTask({ limits: { nanoCpus: 5, memoryBytes: 0 } }),
  ],
  [
    "invalid memory value 5: Must be at least 4MiB",
    withTask({ reservations: { nanoCpus: 0, memoryBytes: 5 } }),
  ],
  [
    "invalid generic resource GPU=0: reserve at least one unit",
    withTask({
      reservations: { nanoCpus: 0, memoryBytes: 0, generic: [{ kind: "GPU", count: 0 }] },
    }),
  ],
  [
    "generic resource GPU is reserved twice",
    withTask({
      reservations: {
        nanoCpus: 0,
        memoryBytes: 0,
        generic: [
          { kind: "GPU", count: 1 },
          { kind: "GPU", count: 1 },
        ],
      },
    }),
  ],
  [
    "TaskSpec: restart-delay cannot be negative",
    withTask({ restart: { condition: "any", delayMs: -1, maxAttempts: 0, windowMs: 0 } }),
  ],
  [
    "TaskSpec: restart-window cannot be negative",
    withTask({ restart: { condition: "any", delayMs: 0, maxAttempts: 0, windowMs: -1 } }),
  ],
  ["TaskSpec: update-delay cannot be negative", withUpdate({ delayMs: -1 })],
  ["TaskSpec: update-monitor cannot be negative", withUpdate({ monitorMs: -1 })],
  [
    "TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1",
    withUpdate({ maxFailureRatio: 1.5 }),
  ],
  [
    "ContainerSpec: duplicate mount point: /a",
    withContainer({ mounts: [mount("/a"), mount("/a", "other")] }),
  ],
  [
    "invalid bind mount source, must be an absolute path: data",
    withContainer({ mounts: [{ ...mount("/a"), type: "bind" }] }),
  ],
  [
    "ContainerSpec: Interval in HealthConfig cannot be less than 1ms",
    withContainer({
      healthCheck: {
        test: ["CMD", "true"],
        intervalMs: 0.5,
        timeoutMs: 0,
        startPeriodMs: 0,
        startIntervalMs: 0,
        retries: 0,
      },
    }),
  ],
  ["constraint expected one operator from ==, !=", withConstraint("node.role=manager")],
  ["key 'no de' is invalid", withConstraint("no de==x")],
  ["value '' is invalid", withConstraint("node.role==")],
  [
    "Number of replicas must be non-negative",
    serviceSpec("web", { mode: { type: "replicated", replicas: -1 } }),
  ],
  ['EndpointSpec: HostIP "localhost" is not an IP address', withAddress("localhost", "host")],
  ['EndpointSpec: a port in mode "ingress" opens on all addresses', withAddress("::1", "ingress")],
  [
    'ContainerSpec: the paths of device "fuse" must be absolute',
    withContainer({ devices: [{ source: "fuse", target: "", permissions: "" }] }),
  ],
  [
    "ContainerSpec: the permissions of device /a must be some of r, w and m",
    withContainer({ devices: [{ source: "/a", target: "", permissions: "x" }] }),
  ],
  [
    'ContainerSpec: "exec,bind" is not an option of a tmpfs',
    withContainer({
      mounts: [
        {
          type: "tmpfs",
          source: "",
          target: "/a",
          readOnly: false,
          tmpfs: { options: ["exec,bind"] },
        },
      ],
    }),
  ],
  [
    "EndpointSpec: duplicate published ports provided",
    serviceSpec("web", { endpoint: endpoint("vip", 80, 80) }),
  ],
  [
    "EndpointSpec: port published with ingress mode can't be used with dnsrr mode",
    serviceSpec("web", { endpoint: endpoint("dnsrr", 80) }),
  ],
])("a service is refused: %s", async (message, spec) => {
  const { store, api } = openControl();
  expect(await refused(api.createService({ spec }))).toContain(`invalid-argument: ${message}`);
  expect(store.view().count("service")).toBe(0);
});

test.each([
  "process",
  "nginx",
  "nginx:1.27-alpine",
  "library/nginx",
  "localhost:5000/a/b_c:tag",
  `example.com/app@sha256:${"0".repeat(64)}`,
  "[::1]:5000/app",
])("a service may have the image %s", async (image) => {
  await expect(openControl().api.createService({ spec: withImage(image) })).resolves.toBeDefined();
});
