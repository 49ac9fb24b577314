// examples/locks, from the packed packages, on three hosts with their own disks. Clients use Unix
// sockets, so they also reach a member that is cut off from the others.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { get, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { checkLinearizable, createRandom, type Operation } from "@waggle/simkit";
import type { MemberInfo } from "@waggle/store";
import { createHosts, type Disk, type Host, type Hosts, mountDisk } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { installLocks } from "../../support/install-locks.ts";
import { sendRequest } from "../../support/send-request.ts";
import { type Input, locksModel, type Output } from "./locks-model.ts";

interface Member {
  readonly id: number;
  readonly host: Host;
  readonly disk: Disk;
  readonly socketPath: string;
  process?: ChildProcess;
}

const PATIENT = { timeout: 60_000 };
const members: Member[] = [];
let hosts: Hosts;
let folder: string;

async function start(member: Member) {
  const { host, socketPath } = member;
  await rm(socketPath, { force: true });
  const [file, ...args] = host.command([
    process.execPath,
    join(folder, "member.ts"),
    `--name=${host.address}`,
    `--peers=${hosts.all.map(({ address }) => `${address}:7100`).join()}`,
    `--http=${socketPath}`,
    `--data=${host.directory}/data`,
  ]);
  member.process = spawn(file, args, {
    env: { ...process.env, LOCKS_SECRET: "the secret of this test" },
    stdio: ["ignore", "ignore", "inherit"],
  });
}

async function kill({ process: child }: Member) {
  expect(child?.kill("SIGKILL"), "the member still ran").toBe(true);
  await once(child!, "exit");
}

/** The disk keeps only what was synced. */
async function cutPower(member: Member) {
  await kill(member);
  await member.disk.remount();
}

async function ask({ socketPath }: Member, line: string, content?: string) {
  const { status, body } = await sendRequest({ socketPath, agent: false }, line, content);
  return { status, ...(JSON.parse(body) as object) } as Output & { members?: MemberInfo[] };
}

/** Waits until all members are up to date. */
async function findLeader() {
  let leader: MemberInfo | undefined;
  for (const member of members) {
    const askForLeader = async () =>
      (leader = (await ask(member, "GET /members")).members?.find(({ isLeader }) => isLeader));
    await expect.poll(askForLeader, PATIENT).toBeDefined();
  }
  return members.find(({ host }) => host.address === leader!.name)!;
}

/**
 * Sends random requests to one member. A reader is never held up by a write that waits for a
 * majority.
 */
async function runClient(
  member: Member,
  role: string,
  history: Operation<Input, Output>[],
  signal: AbortSignal,
) {
  const client = `${role}-${member.id}`;
  const random = createRandom(Number(process.env["TEST_SEED"] ?? 1)).fork(client);
  const lastRead = new Map<string, Input["expected"]>();
  for (let n = 0; !signal.aborted; n++) {
    await sleep(5);
    const isLock = random.chance(0.5);
    const path = `/${isLock ? "locks" : "config"}/${random.pick(["a", "b", "c"])}`;
    const method =
      role === "reader" ? "GET" : random.pick(["GET", "PUT", "PUT", "DELETE"] as const);
    const expected = random.chance(0.5) ? lastRead.get(path) : undefined;
    const input = { method, path, expected, text: isLock ? client : `${client}.${n}` };
    const query = isLock
      ? `owner=${client}&ttl=3600`
      : expected
        ? `version=${expected.version}`
        : "";
    const calledAt = performance.now();
    const answer = await ask(
      member,
      `${method} ${path}?${query}`,
      method === "PUT" ? input.text : undefined,
    ).catch((error: unknown): Output => ({
      status: (error as NodeJS.ErrnoException).syscall === "connect" ? 503 : 504,
    }));
    if (answer.status === 503 || (answer.status === 504 && method === "GET")) continue;
    const output = answer.status === 504 ? undefined : answer;
    history.push({ client, input, output, calledAt, returnedAt: performance.now() });
    if (typeof answer.value === "string") {
      lastRead.set(path, { text: answer.value, version: answer.version! });
    }
  }
}

const tags = ["hosts", "mkfs.ext4"];

describe("the example for locks and configuration", { tags, timeout: 300_000 }, () => {
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "locks-"));
    hosts = await createHosts({ count: 3, engines: false });
    await installLocks(folder);
    for (const [at, host] of hosts.all.entries()) {
      const disk = await mountDisk(host, "data", 256);
      members.push({ id: at + 1, host, disk, socketPath: join(folder, `${host.name}.sock`) });
    }
    await Promise.all(members.map(start));
  }, 300_000);

  afterAll(async () => {
    await hosts.close();
    await rm(folder, { recursive: true, force: true });
  });

  test("has fewer than 300 lines", async () => {
    const files = (await readdir(folder)).filter((file) => file.endsWith(".ts"));
    const texts = await Promise.all(files.map((file) => readFile(join(folder, file), "utf8")));
    expect(texts.join("").split("\n").length).toBeLessThan(300);
  });

  test("is linearizable under kills, partitions and power cuts", async () => {
    const history: Operation<Input, Output>[] = [];
    const stop = new AbortController();
    const clients = members.flatMap((member) =>
      ["reader", "first", "second"].map((role) => runClient(member, role, history, stop.signal)),
    );
    const confirmed = () =>
      history.filter(({ input, output }) => input.method === "PUT" && output?.status === 200)
        .length;
    const progress = () => expect.poll(confirmed, PATIENT).toBeGreaterThan(confirmed() + 30);
    const partition = async ({ host }: Member) => {
      await host.cutOff();
      await progress();
      await host.reconnect();
    };
    const restartAfter = (fault: typeof kill) => async (member: Member) => {
      await fault(member);
      await progress();
      await start(member);
    };
    const blackout = async () => {
      await Promise.all(members.map(cutPower));
      await Promise.all(members.map(start));
    };
    const partitionFollower = ({ id }: Member) => partition(members[id % members.length]!);
    try {
      await progress();
      for (const fault of [
        restartAfter(kill),
        partition,
        restartAfter(cutPower),
        partitionFollower,
        blackout,
      ]) {
        await fault(await findLeader());
        await progress();
      }
    } finally {
      stop.abort();
      await Promise.all(clients);
    }
    expect(checkLinearizable(locksModel, history)).toMatchObject({ kind: "linearizable" });
  });

  test("lets a lock expire although the leader dies, and tells a watch that resumes", async () => {
    const leader = await findLeader();
    const other = members[leader.id % members.length]!;
    let token: number | undefined;
    await expect
      .poll(async () => (token = (await ask(other, "PUT /locks/job?owner=a&ttl=1")).token), PATIENT)
      .toBeDefined();
    await kill(leader);
    const next = async () => (await ask(other, "PUT /locks/job?owner=b&ttl=3600")).token;
    await expect.poll(next, PATIENT).toBeGreaterThan(token!);

    const request = get({
      socketPath: other.socketPath,
      path: `/watch?prefix=job&index=${token! - 1}`,
    });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    const seen: string[] = [];
    for await (const line of createInterface(response)) {
      const { changes } = JSON.parse(line) as {
        changes: [{ type: string; value: { owner: string } }];
      };
      const [{ type, value }] = changes;
      if (type !== "update") seen.push(`${type} ${value.owner}`);
      if (value.owner === "b") break;
    }
    response.destroy();
    expect(seen).toEqual(["create a", "delete a", "create b"]);
  });
});
