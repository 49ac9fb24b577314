// Real disks and sockets.
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test } from "vitest";
import { z } from "zod";
import { recoverStore, type StartStoreOptions } from "../src/index.ts";
import { createSystemPlatform } from "../src/platform.ts";
import { startMember } from "../src/start.ts";

const kinds = { note: { schema: z.string() } };
const host = process.env["TEST_HOST"] ?? "127.0.0.1";
let folder: string;
let logged: string[];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "store-"));
  logged = [];
});
afterEach(() => rm(folder, { recursive: true, force: true }));

async function findAddresses(length: number): Promise<string[]> {
  const servers = Array.from({ length }, () => createServer().listen(0, host));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports.map((port) => `${host}:${port}`);
}

const placeOf = (name: string) => ({ kinds, name, directory: join(folder, name) });

function start(name: string, peers: string[], more?: Partial<StartStoreOptions<typeof kinds>>) {
  const write = (message: string) => void logged.push(message);
  const logger = { debug: () => undefined, info: () => undefined, warn: write, error: write };
  const options = { ...placeOf(name), peers, secret: "the secret of this test", logger, ...more };
  return startMember(options, { ...createSystemPlatform(), foundingDelayMs: 0 });
}

test("three members keep a write through a wiped disk, and close together", async () => {
  const peers = await findAddresses(3);
  const [a, b, c] = await Promise.all(peers.map((name) => start(name, peers)));
  await a!.update((tx) => tx.put("note", "a", "text"));
  await a!.close();
  await rm(placeOf(peers[0]!).directory, { recursive: true });

  const again = await start(peers[0]!, peers);
  expect(again.view().get("note", "a")?.value).toBe("text");
  await expect.poll(() => b!.members().map(({ name }) => name)).toEqual(peers.toSorted());
  await Promise.all([again, b!, c!].map((store) => store.close()));
});

test("a peer with another secret is named, and gets nothing", async () => {
  const peers = await findAddresses(2);
  await using first = await start(peers[0]!, [peers[0]!]);
  const stop = new AbortController();
  const second = start(peers[1]!, peers, { secret: "some other long secret", signal: stop.signal });
  await expect.poll(() => logged.join()).toContain(`${peers[0]} has another secret`);
  stop.abort();
  await expect(second).rejects.toMatchObject({ code: "unavailable" });
  expect(first.members()).toHaveLength(1);
});

test("a directory is refused while it is in use, to another name, and without its record", async () => {
  const [name, other] = (await findAddresses(2)) as [string, string];
  const { directory } = placeOf(name);
  const store = await start(name, [name]);
  await store.update((tx) => tx.put("note", "a", "text"));
  await expect(start(name, [name])).rejects.toMatchObject({ code: "locked" });
  await store.close();
  await expect(start(other, [other], { directory })).rejects.toThrow(`has the data of ${name}`);
  await writeFile(join(directory, "member.json"), "{");
  await expect(start(name, [name])).rejects.toMatchObject({ code: "damaged" });
  await rm(join(directory, "member.json"));
  const from = join(directory, (await readdir(directory))[0]!);
  await expect(start(name, [name])).rejects.toThrow(`pass ${from} to recoverStore`);

  await recoverStore({ ...placeOf(name), from });
  await using recovered = await start(name, [name]);
  expect(recovered.view().count("note")).toBe(1);
});

test("a backup starts a new group, and a damaged one changes nothing", async () => {
  const [name] = (await findAddresses(1)) as [string];
  const store = await start(name, [name]);
  await store.update((tx) => tx.put("note", "a", "saved"));
  const backup = await buffer(store.raft.backup());
  await store.update((tx) => tx.put("note", "a", "later"));
  await store.close();
  const record = () => readFile(join(placeOf(name).directory, "member.json"), "utf8");
  const before = await record();

  await expect(recoverStore({ ...placeOf(name), from: backup.subarray(0, -1) })).rejects.toThrow();
  expect(await record()).toBe(before);
  await recoverStore({ ...placeOf(name), from: backup });
  await using restored = await start(name, [name]);
  expect(restored.view().get("note", "a")?.value).toBe("saved");
});

test("an unknown option is refused before anything is written", async () => {
  const peers = await findAddresses(2);
  await expect(start(peers[0]!, peers, { mustexist: true } as object)).rejects.toThrow("mustexist");
  expect(await readdir(folder)).toEqual([]);
});
