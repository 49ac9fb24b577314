import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";

const MAIN = fileURLToPath(new URL("../../examples/key-value/main.ts", import.meta.url));

async function startMember(id: number, ...flags: string[]) {
  const child = spawn(
    process.execPath,
    ["--conditions=@waggle/source", MAIN, `--id=${id}`, ...flags],
    {
      env: { ...process.env, KV_SECRET: "test" },
      stdio: ["ignore", "pipe", "inherit"],
    },
  );
  const exited = once(child, "exit");
  const end = (signal: NodeJS.Signals) => (child.kill(signal), exited);
  onTestFinished(() => end("SIGKILL").then(() => undefined));
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => (output += chunk.toString()));
  const find = () => /(http:\S+), gossip (\S+)\n/.exec(output);
  await expect.poll(find).toBeTruthy();
  const [, url, gossip] = find()!;
  const call = async (path: string, init?: RequestInit) =>
    (await (await fetch(`${url}/${path}`, init)).json()) as Record<string, unknown>;
  return { id, gossip: gossip!, call, end };
}

test("the key-value example keeps its values and its job when the leader is killed", async () => {
  const data = await mkdtemp(join(tmpdir(), "raft-example-"));
  onTestFinished(() => rm(data, { recursive: true }));
  const first = await startMember(1, `--data=${data}`, "--init");
  const joining = [2, 3].map((id) => startMember(id, `--data=${data}`, `--join=${first.gossip}`));
  const members = [first, ...(await Promise.all(joining))];
  for (const { call } of members) {
    await expect.poll(() => call("")).toMatchObject({ voters: [1, 2, 3] });
  }
  // Polls, because a busy machine can cause an election at any time.
  const put = (member: typeof first, key: string) =>
    expect.poll(() => member.call(key, { method: "PUT", body: "yes" })).not.toHaveProperty("error");
  await put(members[1]!, "before");

  let leader: unknown;
  await expect.poll(async () => (leader = (await first.call(""))["leader"])).toBeDefined();
  await members.find(({ id }) => id === leader)!.end("SIGKILL");
  const survivors = members.filter(({ id }) => id !== leader);
  for (const member of survivors) {
    await put(member, "after");
    await expect.poll(() => member.call("before")).toEqual({ value: "yes" });
  }
  const newestExport = async (): Promise<unknown> => {
    const tokens = (await readdir(join(data, "exports"))).map((name) => parseInt(name));
    return JSON.parse(await readFile(join(data, "exports", `${Math.max(...tokens)}.json`), "utf8"));
  };
  await expect.poll(newestExport).toEqual({ before: "yes", after: "yes" });
  for (const { end } of survivors) expect(await end("SIGTERM")).toEqual([0, null]);
}, 120_000);
