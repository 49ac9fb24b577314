// @module-tag hosts
// @module-tag docker
// @module-tag openssl
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { formSwarm } from "@waggle/local-swarm/testing";
import { readCertificate } from "@waggle/swarm-identity";
import { beforeAll, expect, test } from "vitest";
import {
  docker,
  eventually,
  identityOf,
  nodeColumn,
  start,
  swarmNode,
  untilServing,
} from "./commands.ts";
import { createMachines } from "./machines.ts";

const { a, b, c, directory } = createMachines(["a", "b", "c"]);
beforeAll(async () => {
  await start(a, b, c);
  await formSwarm([a, b], [c]);
});

test("ca --rotate replaces root, certificates and tokens, and no task", async () => {
  await untilServing(a, "web", 3);
  const read = ["swarm ca", "swarm join-token --quiet worker", "service ps --quiet web"];
  const [root, token, tasks] = await Promise.all(read.map((words) => docker(a, words)));
  await expect(docker(b, "swarm update --cert-expiry 10m")).rejects.toThrow(
    "minimum certificate expiry time",
  );
  await docker(b, "swarm update --cert-expiry 48h");
  await docker(b, "swarm ca --rotate");
  expect(await docker(a, read[0]!)).not.toBe(root);
  expect(await docker(a, read[1]!)).not.toContain(token!.slice(-25));
  expect(await docker(a, read[2]!)).toBe(tasks);
  expect(await nodeColumn(a, "TLSStatus")).toBe("Ready Ready Ready");
  await eventually(async () => {
    const { notBeforeMs, notAfterMs } = readCertificate((await identityOf(c)).credentials!.chain);
    return Math.round((notAfterMs - notBeforeMs) / 3_600_000);
  }).toBe(1 + 48);
});

test("the swarm takes a root that openssl created", async () => {
  const [certificate, key] = [join(directory, "own.crt"), join(directory, "own.key")];
  const words = `openssl req -x509 -newkey rsa:2048 -nodes -days 800 -subj /CN=own -out ${certificate} -keyout ${key}`;
  await a.run(...words.split(" ")).result;
  await docker(b, `swarm ca --rotate --ca-cert ${certificate} --ca-key ${key}`);
  expect(await swarmNode(a, "ca root")).toBe(readFileSync(certificate, "utf8").trim());
});
