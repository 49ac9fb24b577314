import { once } from "node:events";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { type ManagerProbe, probeManager, runProgram } from "@waggle/node/internal/maintenance";
import { createFakeHost } from "../../../../packages/node/test/support/fake-host.ts";
import {
  credentialsOf,
  DAY_MS,
  FOREIGN_ROOT,
  ROOT,
} from "../../../../packages/node/test/support/test-authority.ts";
import { checkAddress } from "../../src/doctor/machine/address.ts";
import { checkCertificates } from "../../src/doctor/machine/certificates.ts";
import { checkClock, checkManagerCount } from "../../src/doctor/machine/check-machine.ts";
import { checkEngineView } from "../../src/doctor/machine/confined-engine.ts";
import { checkDisk, judgeLatency, judgeSpace } from "../../src/doctor/machine/disk.ts";
import {
  checkFreePort,
  checkManagerPort,
  checkMtu,
  checkNames,
  checkPort,
} from "../../src/doctor/machine/network.ts";
import { checkDockerSwarm, checkEngine, checkPrograms } from "../../src/doctor/machine/software.ts";
import {
  querySocket,
  readLocalNodeFacts,
  type SocketInfo,
} from "../../src/doctor/machine/local-node-facts.ts";
import { checkVersions } from "../../src/doctor/machine/versions.ts";
import { VERSION } from "../../src/version.ts";

async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "waggle-doctor-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  return directory;
}

/** Serves `/version` and `/info` of a Docker Engine, at a Unix socket or on loopback. */
async function serveEngine(version: string, api: string, swarm: string, path?: string) {
  const Swarm = { NodeID: "", LocalNodeState: swarm, ControlAvailable: false };
  const server = createServer((_request, response) =>
    response.end(JSON.stringify({ Version: version, ApiVersion: api, Swarm })),
  );
  await once(
    server.listen(path === undefined ? { host: "127.0.0.1", port: 0 } : { path }),
    "listening",
  );
  onTestFinished(() => void server.close());
  return server;
}

function answered(change: { aheadMs?: number; roundTripMs?: number; root?: string }): ManagerProbe {
  const facts = { aheadMs: 0, roundTripMs: 2, root: ROOT.certificate, chain: "" };
  return { type: "answered", address: "10.0.0.2:2377", ...facts, ...change };
}

test("finds a port that another program uses, and a manager that is none", async () => {
  const { port } = (await serveEngine("1", "1", "")).address() as AddressInfo;
  expect(await checkFreePort({ host: "127.0.0.1", port })).toMatchObject({
    level: "fault",
    message: `cannot listen on 127.0.0.1:${port}: port ${port} is in use`,
    fix: expect.stringContaining(`ss -ltunp sport = :${port}`) as unknown,
  });
  expect(checkManagerPort(await probeManager(`127.0.0.1:${port}`))).toMatchObject({
    level: "warning",
    message: expect.stringContaining("does not answer as a manager") as unknown,
  });
});

test.each([
  ["ECONNREFUSED", "start the node there"],
  ["ETIMEDOUT", "machine add USER@HOST --open-ports"],
])("advises on a manager with %s", (error, advice) => {
  const finding = checkManagerPort({ type: "no-connection", address: "10.0.0.2:2377", error });
  expect(finding).toMatchObject({
    level: "fault",
    fix: expect.stringContaining(advice) as unknown,
  });
});

test.each([
  [{ aheadMs: 20 }, "ok", "differs by 0.02 s"],
  [{ aheadMs: 1_500, roundTripMs: 3_000 }, "ok", "differs by 1.50 s"],
  [{ aheadMs: -5_000 }, "warning", "5.00 s behind the manager at 10.0.0.2:2377"],
  [{ aheadMs: 7_200_000 }, "fault", "7200.00 s ahead of"],
])("judges the clock %j", (change, level, text) => {
  const slow = answered({ roundTripMs: 10_000 });
  expect(checkClock([slow, answered(change)])).toMatchObject({
    level,
    message: expect.stringContaining(text) as unknown,
  });
});

test("measures the disk of a data directory that does not exist yet, and leaves nothing", async () => {
  const directory = await temporaryDirectory();
  const [space, latency] = await checkDisk(join(directory, "a", "b"), true);
  expect(space?.message).toContain(`free in ${directory}`);
  expect(latency?.message).toMatch(/^a sync takes [\d.]+ ms/);
  expect(await readdir(directory)).toEqual([]);
});

test("judges disks", () => {
  const syncs = [[1, 2, 900], [40, 50], [600]];
  expect(syncs.map((each) => judgeLatency(each, false).level)).toEqual(["ok", "warning", "fault"]);
  expect(judgeLatency([600], true).level).toBe("ok");
  expect([5e9, 5e8, 5e6].map((bytes) => judgeSpace("/", bytes).level)).toEqual([
    "ok",
    "warning",
    "fault",
  ]);
});

test("looks up only the names of this node and of the managers", async () => {
  const asked: string[] = [];
  const known = createFakeHost();
  const host = createFakeHost({ lookUp: (name) => (asked.push(name), known.lookUp(name)) });
  const managers = ["10.0.0.2:2377", "elsewhere:2377", "gone:2377"];
  const findings = await checkNames({ address: "localhost:2377", managers }, host);
  expect(asked).toEqual(["localhost", "elsewhere", "gone"]);
  expect(findings.map(({ level, message }) => `${level}: ${message}`)).toEqual([
    "warning: is 127.0.0.1, which other machines cannot reach",
    "ok: is 203.0.113.9",
    "fault: does not resolve",
  ]);
});

test("checks the MTU of the interface that leads to the managers", async () => {
  const known = { address: undefined, managers: ["elsewhere:2377"] };
  expect(await checkMtu(known, createFakeHost(), () => Promise.resolve(1_280))).toMatchObject([
    { subject: "MTU of eth0", level: "warning" },
  ]);
});

test.each([
  ["28.1.0", "1.49", "inactive", "ok: version 28.1.0"],
  ["19.03.1", "1.40", "inactive", "fault: version 19.03.1 is too old"],
  ["28.1.0", "1.49", "active", "ok: version 28.1.0"],
])("judges the Engine %s, API %s, swarm %s", async (version, api, swarm, expected) => {
  const socket = join(await temporaryDirectory(), "engine.sock");
  expect(await checkEngine({ socket, isGiven: true }, undefined)).toMatchObject({
    fix: "systemctl restart docker",
  });
  await serveEngine(version, api, swarm, socket);
  const { level, message } = await checkEngine({ socket, isGiven: true }, undefined);
  expect(`${level}: ${message}`).toContain(expected);
});

test.each([
  ["inactive", {}, []],
  ["active", undefined, ["ok: runs here too. Use other ports, such as --listen-addr 0.0.0.0:2378"]],
  ["active", { trust: { dataPathPort: 4790 } }, ["ok: runs here too, with other ports"]],
  ["locked", {}, ["fault: runs here too, and both swarms use UDP port 4789 for their networks"]],
])("judges a Docker Swarm that is %s, beside the node %j", async (swarm, identity, expected) => {
  const socket = join(await temporaryDirectory(), "engine.sock");
  await serveEngine("28.1.0", "1.49", swarm, socket);
  const found = await checkDockerSwarm({ socket, isGiven: true }, { identity } as never);
  expect(found.map(({ level, message }) => `${level}: ${message}`)).toEqual(expected);
});

test("names the programs of overlay networks that are missing", async () => {
  const without = (...names: string[]) =>
    checkPrograms((name) =>
      names.includes(name) ? runProgram(`/missing/${name}`, []) : Promise.resolve(""),
    );
  expect(await without()).toEqual([]);
  expect(await without("ip", "bridge", "iptables")).toMatchObject([
    { level: "warning", fix: "apt-get install iproute2 iptables" },
  ]);
});

test("does not take a program that fails for a missing one", async () => {
  const run = (name: string) =>
    runProgram("sh", ["-c", name === "nft" ? "echo no library >&2; exit 127" : ""]);
  expect(await checkPrograms(run)).toMatchObject([
    { level: "warning", message: "the version of nft could not be read (sh: no library)" },
  ]);
});

test("finds a locked node of another release, and a damaged identity", async () => {
  const directory = await temporaryDirectory();
  const socket = join(directory, "docker.sock");
  await serveEngine("0.0.0-old", "1.49", "locked", socket);
  await writeFile(join(directory, "identity.json"), "{");
  expect((await readLocalNodeFacts(directory, socket)).findings).toMatchObject([
    { level: "fault", fix: "swarm-node unlock" },
    { level: "fault", message: expect.stringContaining("identity.json is damaged") as unknown },
  ]);
  expect(checkVersions((await querySocket(socket)) as SocketInfo)[0]).toMatchObject({
    level: "warning",
  });
});

test.each([
  [20, "2026-04-30"],
  [21, "2024-06-01"],
  [22, "2027-04-30"],
  [24, "2028-04-30"],
  [25, "2026-06-01"],
  [26, "2029-04-30"],
  [27, "2030-04-30"],
  [28, "2031-04-30"],
])("warns of Node.js %i after %s", (major, end) => {
  const after = (ms: number) => checkVersions(undefined, Date.parse(end) + ms, `${major}.1.0`);
  expect(after(0)).toMatchObject([{ level: "ok" }]);
  const message = `this command uses Node.js ${major}.1.0, whose security updates ended on ${end}`;
  expect(after(DAY_MS)).toMatchObject([{ level: "ok" }, { level: "warning", message }]);
});

test.each([
  ["without", { Version: VERSION, GoVersion: "node v20.9.0" }],
  [
    "with",
    {
      GoVersion: "go1.19.8",
      Components: [{ Name: "Waggle", Version: VERSION, Details: { Runtime: "node v20.9.0" } }],
    },
  ],
])("judges the Node.js of a running node %s a Docker Engine", (_how, version) => {
  const running = { version } as unknown as SocketInfo;
  expect(checkVersions(running, Date.parse("2027-01-01"), "24.1.0")).toMatchObject([
    { level: "ok", message: `swarm-node ${VERSION} on Node.js 20.9.0` },
    { level: "warning", message: expect.stringMatching(/^the running node uses/) as unknown },
  ]);
});

test("warns of two managers, and not of three or on a worker", () => {
  expect(checkManagerCount(2)).toMatchObject([{ check: "managers", level: "warning" }]);
  expect([checkManagerCount(3), checkManagerCount(undefined)]).toEqual([[], []]);
});

test("reports no fault of a port that a locked node may not need", async () => {
  const directory = await temporaryDirectory();
  const socket = join(directory, "docker.sock");
  await serveEngine("1", "1.49", "locked", socket);
  const { port } = (await serveEngine("1", "1", "")).address() as AddressInfo;
  const withoutFile = await readLocalNodeFacts(directory, socket);
  expect(await checkPort(withoutFile, undefined)).toMatchObject({
    level: "warning",
    fix: "swarm-node doctor --data-dir PATH",
  });

  const identity = {
    version: 2,
    nodeId: "a".repeat(25),
    advertiseAddress: `127.0.0.2:${port}`,
    locked: "",
  };
  await writeFile(join(directory, "identity.json"), JSON.stringify(identity));
  const locked = await readLocalNodeFacts(directory, socket);
  expect(await checkPort(locked, undefined)).toMatchObject({
    level: "warning",
    fix: "swarm-node doctor --listen-addr ADDRESS",
  });
  expect(await checkPort(locked, `127.0.0.1:${port}`)).toMatchObject({ level: "fault" });
});

test("judges certificates by their dates and by the managers' root", () => {
  const nowMs = Date.now();
  const { chain } = credentialsOf("worker", { nowMs, validityMs: 100 * DAY_MS });
  const own = { chain, root: ROOT.certificate };
  const levels = (days: number, probes: ManagerProbe[] = []) =>
    checkCertificates(own, probes, nowMs + days * DAY_MS)
      .map(({ level }) => level)
      .join();
  expect([-1, 1, 90, 101].map((days) => levels(days))).toEqual([
    "fault,ok",
    "ok,ok",
    "warning,ok",
    "fault,ok",
  ]);
  expect(levels(1, [answered({})])).toBe("ok,ok");
  expect(levels(1, [answered({ root: FOREIGN_ROOT.certificate })])).toBe("ok,warning");
  expect(levels(100_000)).toBe("fault,fault");
});

test("a node that does not run learns that the machine has lost its address", async () => {
  const directory = await temporaryDirectory();
  const subject = { running: undefined, identity: undefined, address: "10.7.7.7:2377" };
  const check = () => checkAddress(subject, directory, createFakeHost());
  // Without a record, it is behind NAT.
  expect(await check()).toEqual([]);
  const record = { version: 1, address: "10.7.7.7", interfaceName: "eth0", others: [] };
  await writeFile(join(directory, "address.json"), JSON.stringify(record));
  expect((await check())[0]?.message).toMatch(/10.7.7.7 on eth0.*10.0.0.1 on eth0.*machine add/);
});

test.each([
  ["refuses only the data directory", 400, 404, ["warning"]],
  ["refuses all mounts", 400, 400, []],
  ["only misses the image", 404, 404, []],
])("an Engine that %s", async (_, forDirectory, forOthers, levels) => {
  const directory = await temporaryDirectory();
  const socket = join(directory, "engine.sock");
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const status = body.includes(directory) ? forDirectory : forOthers;
      response.writeHead(body === "" ? 200 : status, { "api-version": "1.41" }).end("{}");
    });
  }).listen(socket);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  expect((await checkEngineView(socket, directory)).map(({ level }) => level)).toEqual(levels);
});

test("an Engine that cannot be asked for its view has a warning", async () => {
  const directory = await temporaryDirectory();
  await writeFile(join(directory, "identity.json"), "");
  const [finding] = await checkEngineView(join(directory, "none.sock"), directory);
  expect(finding?.message).toMatch(/^could not be asked .*ENOENT/);
});
