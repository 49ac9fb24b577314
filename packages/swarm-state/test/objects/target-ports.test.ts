import { expect, test } from "vitest";
import { defaultTaskSpec, type PortConfig } from "../../src/index.ts";
import { targetPortsOf } from "../../src/internal.ts";

function portsOf(env: readonly string[], ...published: readonly Partial<PortConfig>[]): string[] {
  const spec = defaultTaskSpec({ image: "process" });
  const port = {
    name: "",
    protocol: "tcp",
    publishedPort: 0,
    targetPort: 80,
    publishMode: "ingress",
  } as const;
  return targetPortsOf(
    { ...spec, container: { ...spec.container, env } },
    { mode: "vip", ports: published.map((change) => ({ ...port, ...change })) },
  ).map((each) => `${each.port}/${each.protocol}`);
}

test("the main port is the lowest published one, whatever their order", () => {
  const ports = portsOf([], { targetPort: 443 }, {}, {}, { targetPort: 22, publishMode: "host" });
  expect(ports).toEqual(["80/tcp", "443/tcp"]);
});

test("variables declare ports, and PORT names the main one", () => {
  const ports = portsOf(["PORT_90=90", "PORT=3000"], {});
  expect(ports).toEqual(["3000/tcp", "3000/udp", "80/tcp", "90/tcp", "90/udp"]);
});

test("other values declare none", () => {
  expect(
    portsOf(["PORT", "PORT=0", "PORT=65536", "PORT=80a", "PORT_90=91", "WEB_PORT=80"]),
  ).toEqual([]);
});
