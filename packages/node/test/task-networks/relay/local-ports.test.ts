import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { systemPlatform } from "../../../src/system/platform.ts";
import { type LocalPorts, openLocalPorts } from "../../../src/task-networks/relay/local-ports.ts";
import { LockedPorts } from "../../../src/system/port-claims.ts";
import { createSilentLogger } from "../../support/silent-logger.ts";

const DB = { networkIds: ["back"], name: "db", port: 5432 };

let directory: string;
let file: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "waggle-ports-"));
  file = join(directory, "ports.json");
});

afterEach(() => rm(directory, { recursive: true }));

async function open(): Promise<LocalPorts> {
  const ports = await openLocalPorts(systemPlatform, file, createSilentLogger());
  onTestFinished(() => ports.close());
  return ports;
}

/** Whether another node, which tries this port first, chooses it. */
async function isChosenByOther(port: number): Promise<boolean> {
  const other = new LockedPorts(port);
  const chosen = await other.claimFree();
  other.close();
  return chosen === port;
}

test("no port is one of outgoing connections, or one that managers choose", async () => {
  const { ports, links } = await (await open()).reserve("a", [3000], [DB]);
  const numbers = [...ports, ...links].map(({ localPort }) => localPort);
  expect(numbers.map((port) => port >= 20_000 && port < 30_000)).toEqual([true, true]);
});

test("other nodes avoid the ports of a task until it has ended, also after a restart", async () => {
  const first = await open();
  await first.reserve("a", [3000], []);
  const { ports, links } = await first.reserve("a", [3000], [DB]);
  const chosenByOthers = async (): Promise<boolean[]> => [
    await isChosenByOther(ports[0]!.localPort),
    await isChosenByOther(links[0]!.localPort),
  ];
  expect(await chosenByOthers()).toEqual([false, false]);
  first.close();
  const next = await open();
  expect(await chosenByOthers()).toEqual([false, false]);
  const release = vi.spyOn(LockedPorts.prototype, "release");
  onTestFinished(() => release.mockRestore());
  next.release("a");
  expect(release.mock.calls).toEqual([[ports[0]!.localPort], [links[0]!.localPort]]);
});

test("a task keeps a port that an earlier release has chosen", async () => {
  const stored = { ports: [{ targetPort: 3000, localPort: 65_535 }], links: [] };
  await writeFile(file, JSON.stringify({ a: stored }));
  expect(await (await open()).reserve("a", [3000], [])).toEqual(stored);
});

test("tasks get different ports, and keep them after a restart", async () => {
  const ports = await open();
  const ids = Array.from({ length: 50 }, (_, at) => `t${at}`);
  const reserved = await Promise.all(ids.map((id) => ports.reserve(id, [3000], [DB])));
  expect(new Set(ids.map((id) => ports.portOf(id, 3000))).size).toBe(ids.length);
  const next = await open();
  expect(await Promise.all(ids.map((id) => next.reserve(id, [3000], [DB])))).toEqual(reserved);
});

test("tasks share a link until the last one has ended", async () => {
  const ports = await open();
  const { links } = await ports.reserve("a", [], [DB]);
  await ports.reserve("b", [], [DB]);
  ports.release("a");
  expect(ports.links).toEqual(links);
  ports.release("b");
  expect(ports.links).toEqual([]);
});

test("a damaged file does not stop the node", async () => {
  await writeFile(file, '{"a": {"ports": 1');
  expect((await open()).taskIds).toEqual([]);
});
