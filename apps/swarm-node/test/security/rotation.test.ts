// @module-tag hosts
// @module-tag docker
// @module-tag openssl
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { formSwarm } from "@waggle/local-swarm/testing";
import { readCertificate } from "@waggle/swarm-identity";
import { beforeAll, expect, test } from "vitest";
import {
  docker,
  eventually,
  identityOf,
  info,
  joinCommand,
  kill,
  nodeColumn,
  start,
  swarmNode,
  untilServing,
} from "./commands.ts";
import { createMachines } from "./machines.ts";

const ALL_READY = "Ready Ready Ready Ready Ready";
const { a, b, c, d, e, directory } = createMachines(["a", "b", "c", "d", "e"]);
beforeAll(async () => {
  await start(a, b, c, d, e);
  await formSwarm([a, b, c], [d, e]);
});

async function rotate(): Promise<void> {
  await docker(a, "swarm ca --rotate --detach");
  await eventually(() => info(a, "Cluster.RootRotationInProgress")).toBe("false");
}

test("ca --rotate replaces root, certificates and tokens, and no task", async () => {
  await untilServing(a, "web", 5);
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
  expect(await nodeColumn(a, "TLSStatus")).toBe(ALL_READY);
  await eventually(async () => {
    const { notBeforeMs, notAfterMs } = readCertificate((await identityOf(d)).credentials!.chain);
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

test("a worker and a manager that miss three rotations return, although the quorum needs that manager", async () => {
  await kill(c, e);
  for (let round = 0; round < 3; round += 1) await rotate();
  // Nodes report the new root a moment after the rotation.
  await eventually(() => nodeColumn(a, "TLSStatus")).toBe(
    "Ready Ready Needs Rotation Ready Needs Rotation",
  );
  await kill(b);
  await start(c, e);
  await untilServing(c, "returned", 4);
  await start(b);
  await eventually(() => nodeColumn(a, "TLSStatus")).toBe(ALL_READY);
});

test("the next leader completes a rotation that replaced an unfinished one", async () => {
  await eventually(() => nodeColumn(a, "Status")).toBe(ALL_READY);
  const leader = [a, b, c][(await nodeColumn(a, "ManagerStatus")).split(" ").indexOf("Leader")]!;
  d.signal("SIGSTOP");
  await docker(leader, "swarm ca --rotate --detach");
  await docker(leader, "swarm ca --rotate --detach");
  await kill(leader);
  d.signal("SIGCONT");
  await start(leader);
  await eventually(() => info(a, "Cluster.RootRotationInProgress")).toBe("false");
  await eventually(() => nodeColumn(a, "TLSStatus")).toBe(ALL_READY);
});

test("a copy of a node's key is refused with an alarm after the node has renewed twice", async () => {
  const [file, copy] = [join(e.dataDirectory, "identity.json"), join(directory, "copy.json")];
  cpSync(file, copy);
  await docker(a, "swarm ca --rotate");
  await docker(a, "swarm ca --rotate");
  await kill(e);
  cpSync(copy, file);
  rmSync(copy);
  await start(e);
  await eventually(() => info(e, "Error")).toMatch(
    /knows node e by another key.*docker node rm --force/,
  );
  await docker(a, "node rm --force e");
  await docker(e, "swarm leave --force");
  await docker(e, await joinCommand(a, "worker"));
});

test("after the rotation of a compromised root, a node that was down must join again", async () => {
  await eventually(() => nodeColumn(a, "Status")).toBe(ALL_READY);
  await kill(e);
  expect(await swarmNode(a, "ca rotate --compromised")).toContain("must join again");
  // After that, the managers no longer send a bridge to the root that the node knows.
  await swarmNode(a, "ca rotate --compromised");
  await start(e);
  await eventually(() => info(e, "Error")).toMatch(
    /different root certificates.*docker swarm leave/,
  );
  await untilServing(b, "afterwards", 4);
});
