// Differences from Compose that `npm run compare` has shown.
import { describe, expect, test } from "vitest";
import { translate, web } from "./support.ts";

describe("the ports of a service", () => {
  const networks = `networks: { back: { internal: true }, front: {}, old: { internal: true, driver: overlay } }`;
  const withNetworks = (names: string) =>
    translate(web(`ports: ["5432:5432"], networks: [${names}]`, networks));

  test("stay closed if all its networks are internal", async () => {
    const { service, notices } = await withNetworks("back");
    expect(service("web").EndpointSpec?.Ports).toBeUndefined();
    expect(notices).toEqual([expect.stringContaining("services.web.ports: has no effect, as in")]);
  });

  test.each(["back, front", "old"])("open with the networks %s", async (names) => {
    const { service, notices } = await withNetworks(names);
    expect(service("web").EndpointSpec?.Ports).toMatchObject([{ PublishedPort: 5432 }]);
    expect(notices).toEqual([]);
  });
});

describe("a secret or config from a file", () => {
  const use = (file: readonly [string, number], reference = "one") =>
    translate(web(`configs: [${reference}]`, "configs: { one: { file: one } }"), { one: file });

  test.each([
    ["#!/bin/sh", 0o755, 0o555],
    ["\u007FELF", 0o700, 0o555],
    ["#!/bin/sh", 0o644, 0o444],
    ["password", 0o777, 0o444],
  ])("is executable only if it is an executable program: %j, %i", async (text, mode, Mode) => {
    const { container } = await use([text, mode]);
    expect(container("web").Configs).toMatchObject([{ File: { Mode } }]);
  });

  test("is refused if it is a private key of ssh without a mode", async () => {
    const key = ["BEGIN OPENSSH PRIVATE KEY", 0o600] as const;
    await expect(use(key)).rejects.toThrow("Add `mode: 0o400` for root");
    const { notices, container } = await use(key, "{ source: one, mode: 0o400 }");
    expect(notices).toEqual([]);
    expect(container("web").Configs).toMatchObject([{ File: { Mode: 0o400 } }]);
  });
});

test("a step of pre_start has the service's user, unless it has an image of its own", async () => {
  const steps = "[{ command: seed }, { command: chown, image: busybox }]";
  const { stack } = await translate(web(`user: app, pre_start: ${steps}`));
  const users = stack.Services[0]?.PreStart?.map(({ ContainerSpec }) => ContainerSpec.User);
  expect(users).toEqual(["app", undefined]);
});

test("a service with an empty network_mode joins the default network of the others", async () => {
  const { service, notices } = await translate(
    web('network_mode: "${UNSET}"', "  db: { image: a }"),
  );
  expect(service("web").TaskTemplate.Networks).toEqual([
    { Target: "shop_default", Aliases: ["web"] },
  ]);
  expect(notices).toEqual([]);
});

describe("an option of a bridge", () => {
  const withOption = (option: string) =>
    translate(web("", `networks: { default: { driver_opts: { com.docker.network.${option} } } }`));

  test.each([
    'bridge.enable_icc: "false"',
    'bridge.enable_ip_masquerade: "0"',
    "bridge.gateway_mode_ipv4: isolated",
    "bridge.gateway_mode_ipv6: routed",
    "host_ipv4: 192.0.2.1",
  ])("is refused if it changes who reaches whom: %s", async (option) => {
    await expect(withOption(option)).rejects.toThrow("not supported. Remove it, and");
  });

  test.each(['bridge.enable_icc: "true"', "bridge.gateway_mode_ipv4: nat", "bridge.name: br-shop"])(
    "is accepted otherwise: %s",
    async (option) => {
      expect((await withOption(option)).notices).toHaveLength(1);
    },
  );
});

describe("information", () => {
  test("takes one line for all services and keys", async () => {
    const text = web("cpu_shares: 2", '  db: { image: a, cpu_shares: 2, cpuset: "0" }');
    expect((await translate(text)).notices).toEqual([
      "2: services.web.cpu_shares, services.db.cpu_shares, services.db.cpuset: has no effect: tasks have only limits of processors, memory and processes.",
    ]);
  });

  test("about a port comes only with the deployment that publishes it", async () => {
    const first = await translate(web('ports: ["127.0.0.1:81:80"]'));
    expect(first.notices).toEqual([expect.stringContaining("opens only on the nodes")]);
    const deployed = { services: [first.service("web")], volumes: [] };
    const next = await translate(web('ports: ["127.0.0.1:81:80", "90-99:90"]'), {}, deployed);
    expect(next.notices).toEqual([expect.stringContaining("the service gets port 90")]);
  });
});
