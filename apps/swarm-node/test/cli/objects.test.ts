// Secrets, configs, networks, lists and logs, on a real node.
import { writeFile } from "node:fs/promises";
import { expect, it } from "vitest";
import type { FileJson, NetworkJson, ServiceJson } from "@waggle/client";
import { replicasText } from "../../src/cli/commands/service.ts";
import { TIMEOUT_MS, useLocalNode } from "./local-node.ts";

const { cli, pathOf } = useLocalNode();

it("stores a config byte for byte, lists it and removes it", async () => {
  const content = Buffer.from([0xff, 0xfe, 0x61, 0, 0x0d, 0, 0x0a, 0, 0x80]);
  await writeFile(pathOf("bytes"), content);
  const id = await cli(`config create -l tier=web site ${pathOf("bytes")}`);
  const [found] = JSON.parse(await cli("config inspect site")) as FileJson[];
  expect(found?.Spec).toEqual({
    Name: "site",
    Labels: { tier: "web" },
    Data: content.toString("base64"),
  });
  expect(await cli("config list -q -f label=tier=web")).toBe(id);
  expect(await cli("config ls -q -f label=tier=db")).toBe("");
  expect(await cli("config remove site")).toBe("site\n");
  expect(await cli("config ls --json")).toBe("[]\n");
});

it("never prints the content of a secret, and refuses an empty one", async () => {
  await writeFile(pathOf("key"), "hunter2");
  for (const kind of ["secret", "config"]) await cli(`${kind} create key ${pathOf("key")}`);
  expect(await cli("config inspect --pretty key")).toMatch(/Name: +key\n.*Data:\nhunter2\n$/s);
  expect(await cli("secret inspect --pretty key")).not.toContain("Data");
  await writeFile(pathOf("empty"), "");
  await expect(cli(`secret create empty ${pathOf("empty")}`)).rejects.toThrow("is empty");
});

it("creates an overlay network, with each gateway and range in its subnet", async () => {
  const addresses = "--subnet fd00:1::/64,10.9.0.0/16 --gateway 10.9.0.9 --ip-range 10.9.1.0/24";
  await cli(`network create --attachable -o encrypted --label a=b ${addresses} back`);
  const [found] = JSON.parse(await cli("network inspect -v back")) as NetworkJson[];
  expect(found).toMatchObject({
    Driver: "overlay",
    Attachable: true,
    EnableIPv6: true,
    Labels: { a: "b" },
  });
  expect(found?.IPAM.Config).toContainEqual({
    Subnet: "10.9.0.0/16",
    Gateway: "10.9.0.9",
    IPRange: "10.9.1.0/24",
  });
  expect(await cli("network ls")).toMatch(/ back +overlay +swarm +10\.9\.0\.0\/16, fd00:1::\/64\n/);
  await expect(cli("network create --gateway 10.8.0.1 x")).rejects.toThrow("is in no --subnet");
  await expect(cli("network rm back no-net")).rejects.toThrow("no-net not found");
  await cli("network rm -f back");
});

it("`service ls` shows ports, with ranges", async () => {
  await cli(
    "service create -d --name ports --replicas 0 -p 18080-18082:80-82 -p 18081:53/udp -p 18083:90 image",
  );
  expect(await cli("service ls -f name=ports")).toContain(
    " *:18080-18082->80-82/tcp, *:18083->90/tcp, *:18081->53/udp\n",
  );
  await cli("service rm ports");
});

it("`service ls` shows how much of a job is done", () => {
  const text = (Mode: object, Labels = {}): string =>
    replicasText({
      Spec: { Mode, Labels },
      ServiceStatus: { RunningTasks: 1, DesiredTasks: 2, CompletedTasks: 3 },
    } as ServiceJson);
  expect(text({ Replicated: { Replicas: 2 } })).toBe("1/2");
  expect(text({ Replicated: { Replicas: 4 } }, { "waggle.may-complete": "true" })).toBe(
    "1/2 (3/4 completed)",
  );
  expect(text({ ReplicatedJob: { TotalCompletions: 5 } })).toBe("1/2 (3/5 completed)");
  expect(text({ GlobalJob: {} })).toBe("1/2 (3/5 completed)");
});

it(
  "`service logs` names the replica, task and node of each line",
  { timeout: TIMEOUT_MS },
  async () => {
    await cli(
      `service create -d --name talk process sh -c 'echo "a  b"; echo oops >&2; exec sleep 600'`,
    );
    await expect
      .poll(() => cli("service logs --json talk"), { timeout: TIMEOUT_MS })
      .toContain("oops");
    const text = await cli("service logs talk");
    expect(text).toMatch(/^talk\.1\.\w{12}@one \| a {2}b\n$/);
    expect(await cli(`service logs ${text.slice(7, 19)}`)).toBe(text);
    expect(await cli("service logs -t --raw talk")).toMatch(/^\d{4}-\S+Z a {2}b\n$/);
    expect(JSON.parse(await cli("service logs --json -n 1 talk"))).toMatchObject({
      service: "talk",
      replica: 1,
      node: "one",
    });
  },
);

const SPEC = JSON.stringify({
  Name: "x",
  Labels: { a: "grüße" },
  TaskTemplate: { ContainerSpec: { Image: "image" } },
});

it.each([
  ["UTF-8 with a byte order mark", Buffer.from(`\ufeff${SPEC}`)],
  ["UTF-16 as PowerShell writes it", Buffer.from(`\ufeff${SPEC}\r\n`, "utf16le")],
  ["UTF-16 without a mark", Buffer.from(SPEC, "utf16le")],
  ["big-endian UTF-16", Buffer.from(`\ufeff${SPEC}`, "utf16le").swap16()],
])("`plan spec` reads %s", async (_, bytes) => {
  await writeFile(pathOf("spec.json"), bytes);
  expect(await cli(`plan spec ${pathOf("spec.json")}`)).toContain(" x.1 ");
});

it("`plan spec` does not guess another encoding", async () => {
  await writeFile(pathOf("spec.json"), SPEC, "latin1");
  await expect(cli(`plan spec ${pathOf("spec.json")}`)).rejects.toThrow("Save it as UTF-8");
});

it("the advice of `explain` is a command that works", { timeout: TIMEOUT_MS }, async () => {
  await cli("service create -d --name picky --constraint node.role==worker process sleep 600");
  await expect
    .poll(() => cli("explain service picky"), { timeout: TIMEOUT_MS })
    .toContain("--constraint-rm");
  const advice = /`swarm-node (service update .*?)`/.exec(await cli("explain service picky"));
  expect(await cli(`${advice?.[1]} -d`)).toBe("picky\n");
  expect(await cli("service inspect picky")).toMatch(/"Placement": \{\}/);
});
