// The folders of a group that 0.30.0 has left as in a crash. The third member was replaced once,
// and the fourth was removed. The backup is one transaction older. The leases last seven days, but
// only the time in which a group runs counts.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createMemoryNetwork } from "@waggle/transport/memory";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import { recoverStore, type Store } from "../src/index.ts";
import { createSystemPlatform } from "../src/platform.ts";
import { startMember } from "../src/start.ts";

interface State {
  readonly objects: readonly object[];
  readonly leases: readonly { readonly id: number }[];
}

const FIXTURE = join(import.meta.dirname, "fixtures/store-c6aa28f");
const STORED = JSON.parse(readFileSync(`${FIXTURE}.json`, "utf8")) as {
  group: { id: string; members: object[] };
  backup: State;
  latest: State;
};

const any = { schema: z.unknown() };
const kinds = {
  user: {
    schema: z.object({ email: z.string() }),
    indexes: { email: ({ email }: { email: string }) => email },
    unique: ["email"],
  },
  job: any,
  server: any,
  leader: any,
  price: {
    schema: z.object({ amount: z.number() }),
    migrations: [(old: unknown) => ({ amount: (old as { amount: number }).amount * 100 })],
  },
} as const;
const PATIENT = { timeoutMs: 50_000 };

const nameOf = (member: number): string => `127.0.0.1:${7100 + member}`;
const ignore = (): void => undefined;

let folder: string;
/** The stored ports are fixed, so the members meet in memory. */
let network: ReturnType<typeof createMemoryNetwork>;
beforeEach(async () => {
  const temporary = await mkdtempDisposable(join(tmpdir(), "store-"));
  [folder, network] = [temporary.path, createMemoryNetwork()];
  execFileSync("tar", ["-xzf", `${FIXTURE}.tgz`, "--no-same-owner", "-C", folder]);
  onTestFinished(() => temporary.remove());
});

async function start(member: number, peers: readonly number[], name = `data-${member}`) {
  const store = await startMember(
    {
      ...{ kinds, name: nameOf(member), peers: peers.map(nameOf), directory: join(folder, name) },
      secret: "honey-c6aa28f, made for this test",
      mustExist: true,
      logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    },
    {
      ...createSystemPlatform(),
      openNetwork: () => Promise.resolve(network.transport("127.0.0.1")),
    },
  );
  onTestFinished(() => store.close());
  return store;
}

async function expectState(store: Store<typeof kinds>, { objects, leases }: State): Promise<void> {
  const view = await store.read(PATIENT);
  const found = (Object.keys(kinds) as (keyof typeof kinds)[]).flatMap((kind) =>
    Array.from(view.list(kind), ({ id, version, lease, value }) => ({
      kind,
      id,
      version,
      lease,
      value,
    })),
  );
  expect(found).toEqual(objects);
  expect([...store.leases()]).toMatchObject(leases);
}

/** The unique index and the lock hold, and the leases take exactly their objects with them. */
async function expectToWork(store: Store<typeof kinds>, { leases }: State): Promise<void> {
  const twin = store.update((tx) => tx.create("user", "twin", { email: "ann@shop.test" }), PATIENT);
  await expect(twin).rejects.toMatchObject({ code: "exists" });
  const lock = () => store.lock("invoices", { wait: false, ...PATIENT });
  await expect(lock()).rejects.toMatchObject({ code: "exists" });
  for (const { id } of leases) await store.revokeLease(id, PATIENT);
  const view = await store.read(PATIENT);
  expect([view.count("server"), view.count("leader"), view.count("user")]).toEqual([0, 0, 1]);
  expect((await lock()).token).toBeGreaterThan(Math.max(...leases.map(({ id }) => id)));
}

test("a group of c6aa28f has its members, objects and leases", async () => {
  // Both are needed for the majority, so neither can have been filled by the other.
  const members = await Promise.all([2, 3].map((member) => start(member, [1, 2, 3])));
  members.push(await start(1, [1, 2, 3]));
  for (const member of members) {
    await expectState(member, STORED.latest);
    expect(member.raft.status().groupId).toBe(STORED.group.id);
    expect(member.members()).toMatchObject(STORED.group.members);
  }
  await expectToWork(members[0]!, STORED.latest);
});

test.each([
  ["one folder", "latest"],
  ["its backup", "backup"],
] as const)("a group of c6aa28f is recovered from %s", async (_, state) => {
  const name = state === "backup" ? "restored" : "data-1";
  const from = state === "backup" ? { from: readFileSync(join(folder, "store.backup")) } : {};
  await recoverStore({ kinds, name: nameOf(1), directory: join(folder, name), ...from });
  const store = await start(1, [1], name);
  await expectState(store, STORED[state]);
  await expectToWork(store, STORED[state]);
});
