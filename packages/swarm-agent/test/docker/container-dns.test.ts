import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { ownServersOf, prepareDns } from "../../src/docker/attachments/container-dns.ts";
import { withoutNdots, writeResolverFile } from "../../src/docker/container/ndots.ts";
import { resolverSettingsOf } from "../../src/execution/resolver-file.ts";
import { front } from "../support/docker.ts";
import { testFolder } from "../support/folder.ts";
import { testTask } from "../support/tasks.ts";

test("given search domains and options replace those of the node", () => {
  const ofNode = "domain old\nsearch a b\noptions ndots:5\n# options debug\noptions edns0\n";
  expect(resolverSettingsOf({}, ofNode)).toEqual({
    search: ["a", "b"],
    options: ["ndots:5", "edns0"],
  });
  const given = { search: ["."], options: ["rotate"] };
  expect(resolverSettingsOf(given, ofNode)).toEqual({ search: [], options: ["rotate"] });
});

test("a task in a network sees its option ndots, and the Engine does not", async () => {
  const dns = { servers: [], search: ["a.test"], options: ["ndots:2", "timeout:3"] };
  const task = testTask({ addresses: [front] }, { dns });
  const [file] = await writeResolverFile(task, { folder: () => testFolder() });
  expect(file?.target).toBe("/etc/resolv.conf");
  expect(await readFile(file!.source, "utf8")).toBe(
    "nameserver 127.0.0.11\nsearch a.test\noptions ndots:2 timeout:3\n",
  );
  expect((await withoutNdots(task)).spec.container.dns).toEqual({ ...dns, options: ["timeout:3"] });
  const alone = testTask({}, { dns });
  expect(await withoutNdots(alone)).toBe(alone);
});

test("a new container of `docker run` has its servers before it starts", async () => {
  const dns = { servers: ["192.0.2.53"], search: ["a.test"], options: ["ndots:2"] };
  const used: unknown[] = [];
  const useResolvers = (...args: unknown[]) => Promise.resolve(void used.push(args));
  expect(await prepareDns(front, { network: "", aliases: [], dns }, { useResolvers })).toEqual({
    labels: { "waggle.dns": "192.0.2.53" },
    dnsSearch: ["a.test", `waggle-${front.networkId}`],
  });
  expect(used).toEqual([[front, dns.servers]]);
});

test.for([
  ["that was connected later", ["10.20.0.9"], {}, ["10.20.0.9"]],
  ["of this release", ["10.20.0.251", "10.20.0.9"], { "waggle.dns": "10.20.0.9" }, ["10.20.0.9"]],
  ["from before 0.2.0", ["10.20.0.251", "10.20.0.252", "192.0.2.53"], {}, ["192.0.2.53"]],
] as const)("finds the servers of --dns in a container %s", ([, Dns, Labels, expected]) => {
  const Networks = { front: { IPAddress: "10.20.0.7", IPPrefixLen: 24 } };
  const details = { Config: { Labels }, HostConfig: { Dns }, NetworkSettings: { Networks } };
  expect(ownServersOf(details, ["10.20.0.251"])).toEqual(expected);
});
