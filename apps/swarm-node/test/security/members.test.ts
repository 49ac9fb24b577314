// @module-tag hosts
// @module-tag docker
// @module-tag openssl
// @module-tag tcpdump
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readCertificate } from "@waggle/swarm-identity";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import {
  docker,
  eventually,
  identityOf,
  info,
  joinCommand,
  kill,
  nodeColumn,
  start,
  untilServing,
  untilVoters,
} from "./commands.ts";
import { createMachines } from "./machines.ts";

const { a, b, c, d, e, directory } = createMachines(["a", "b", "c", "d", "e"]);
beforeAll(() => start(a, b, c, d, e));

test("five machines form a swarm with nothing but tokens, and their traffic shows no clear text", async () => {
  const file = join(directory, "capture");
  const capture = a.run(
    "tcpdump",
    "-Z",
    "root",
    "-i",
    "any",
    "--immediate-mode",
    "-U",
    "-w",
    file,
    "port",
    "2377",
  );
  onTestFinished(() => void capture.process.kill());
  // A text that is sent in the clear shows that the capture runs, and that the search works.
  await eventually(async () => {
    await b.run("bash", "-c", `echo clear-marker > /dev/udp/${a.address.replace(":", "/")}`).result;
    return readFileSync(file).includes("clear-marker");
  }).toBe(true);

  expect(await docker(a, "swarm init")).toContain(a.address);
  const [asManager, asWorker] = [await joinCommand(a, "manager"), await joinCommand(a, "worker")];
  for (const node of [b, c]) expect(await docker(node, asManager)).toContain("as a manager");
  for (const node of [d, e]) expect(await docker(node, asWorker)).toContain("as a worker");
  await docker(b, "secret create secret-name -", "secret-content");
  await docker(
    b,
    "service create --detach --name service-name --mode global-job process echo task-output",
  );
  await eventually(async () =>
    (await docker(a, "service logs service-name")).match(/task-output/g),
  ).toHaveLength(5);
  capture.process.kill("SIGINT");
  await capture.result;

  const captured = readFileSync(file);
  const hidden = [
    ...["secret-name", "secret-content", btoa("secret-content"), "service-name", "task-output"],
    ...["swarm-manager", "swarm-worker", "session/1", /-(\w{25}) /.exec(asWorker)![1]!],
    ...(await nodeColumn(a, "ID")).split(" "),
  ];
  expect(captured.length).toBeGreaterThan(50_000);
  expect(hidden.filter((text) => captured.includes(text))).toEqual([]);
});

test("docker shows the certificates, and the token pins the root", async () => {
  const root = await docker(b, "swarm ca");
  const digest = BigInt(`0x${createHash("sha256").update(`${root}\n`).digest("hex")}`);
  const token = await docker(a, "swarm join-token --quiet worker");
  expect(token).toMatch(
    new RegExp(`^SWMTKN-1-${digest.toString(36).padStart(50, "0")}-[0-9a-z]{25}$`),
  );
  expect(await nodeColumn(a, "TLSStatus")).toBe("Ready Ready Ready Ready Ready");
  expect(await docker(a, "node inspect --pretty d")).toMatch(
    /TLS Info:\n TrustRoot:\n-----BEGIN[^]*Issuer Public Key:\s+\S{40}/,
  );
  expect(await docker(a, "info")).toMatch(/Expiry Duration: 3 months[^]*Autolock Managers: false/);
  expect(await docker(a, "info --format json")).not.toContain("PRIVATE KEY");
});

test("openssl verifies a node's certificate, and connects with TLS 1.3", async () => {
  const { credentials, trust } = await identityOf(d);
  const [root, own] = [join(directory, "root.pem"), join(directory, "own.pem")];
  writeFileSync(root, trust!.root);
  writeFileSync(own, credentials!.chain + credentials!.key);
  expect(
    (await d.run("openssl", "verify", "-x509_strict", "-CAfile", root, own).result).stdout,
  ).toContain(": OK");
  const words = `openssl s_client -connect ${a.address} -CAfile ${root} -cert ${own} -alpn waggle/1 -verify_hostname swarm-manager`;
  const { stdout } = await d.run(...words.split(" ")).result;
  expect(stdout).toMatch(/Verification: OK[^]*TLSv1\.3/);
});

test("a promoted worker becomes a voter, and its tasks continue", async () => {
  await untilServing(a, "web", 5);
  const tasks = await docker(a, "service ps --quiet web");
  await docker(b, "node promote d");
  await untilVoters(d, 4);
  expect(await docker(d, "service ps --quiet web")).toBe(tasks);
  expect(await docker(d, "secret ls")).toContain("secret-name");
});

test("a demoted manager loses the state, and all nodes refuse its old certificate", async () => {
  const { keyHash } = readCertificate((await identityOf(d)).credentials!.chain);
  await docker(a, "node demote d");
  for (const node of [b, e]) {
    await eventually(async () => (await identityOf(node)).trust?.revoked).toMatchObject([
      { keyHash },
    ]);
  }
  await eventually(async () => readCertificate((await identityOf(d)).credentials!.chain).role).toBe(
    "swarm-worker",
  );
  await eventually(() => readdirSync(d.dataDirectory)).not.toContain("raft");
  await expect(docker(d, "node ls")).rejects.toThrow("not a swarm manager");
});

test("a worker deletes a log that an interrupted demotion left behind", async () => {
  await kill(d);
  mkdirSync(join(d.dataDirectory, "raft-7"));
  await start(d);
  await eventually(() => readdirSync(d.dataDirectory)).not.toContain("raft-7");
});

test("a manager that is demoted and promoted while it is down becomes a voter again", async () => {
  await kill(c);
  await docker(a, "node demote c");
  await eventually(() => info(a, "Managers")).toBe("2");
  await docker(a, "node promote c");
  await start(c);
  await untilVoters(a, 3);
  await eventually(() => docker(c, "secret ls")).toContain("secret-name");
});

test("a removed node is refused, and the others replace all gossip keys that it knows without losing each other", async () => {
  await eventually(() => nodeColumn(a, "Status")).toBe("Ready Ready Ready Ready Ready");
  const tasks = () => docker(a, "service ps --quiet --filter node=b --filter node=d web");
  const before = await tasks();
  await docker(a, "node rm --force e");
  await eventually(() => info(e, "Error")).toContain("it was removed from the swarm");
  const keysOf = async (node: typeof a) =>
    (await identityOf(node)).trust!.gossip.keys.map(({ secret }) => secret);
  for (const node of [a, b, c, d]) {
    await eventually(async () => {
      const known = await keysOf(e);
      return (await keysOf(node)).filter((key) => known.includes(key));
    }).toEqual([]);
  }
  expect(await tasks()).toBe(before);
});

test("a refused join says what to do", async () => {
  await docker(e, "swarm leave");
  const old = await joinCommand(a, "worker");
  await expect(docker(e, old.replace(a.address, d.address))).rejects.toThrow(
    /is not a manager.*docker swarm join-token/,
  );
  await docker(a, "swarm join-token --rotate worker");
  await expect(docker(e, old)).rejects.toThrow(/invalid join token.*docker swarm join-token/);
  await expect(docker(e, old.replace("SWMTKN", "WGTKN"))).rejects.toThrow("invalid join token");
  expect(await docker(e, await joinCommand(a, "worker"))).toContain("as a worker");
});
