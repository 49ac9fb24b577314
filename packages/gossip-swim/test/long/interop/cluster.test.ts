// @module-tag serf
import { test } from "vitest";
import { type Agent, sees } from "./agents.ts";
import { startOurs } from "./our-agent.ts";
import { startPair } from "./pair.ts";
import { startSerf } from "./serf-agent.ts";

test(
  "a cluster of three and three survives `kill -9` of two, and their return",
  { timeout: 90_000 },
  async () => {
    const first = await startSerf({ name: "s1", at: "127.0.0.21" });
    const start = {
      serf: (name: string, at: string) => startSerf({ name, at, join: first }),
      ours: (name: string, at: string) => startOurs({ name, at, join: first }, "--serf"),
    };
    const [s2, s3, w1, w2, w3] = await Promise.all([
      start.serf("s2", "127.0.0.22"),
      start.serf("s3", "127.0.0.23"),
      start.ours("w1", "127.0.0.24"),
      start.ours("w2", "127.0.0.25"),
      start.ours("w3", "127.0.0.26"),
    ]);
    const all: Agent[] = [first, s2, s3, w1, w2, w3];
    await allSee(all, all, "alive");
    await Promise.all([s3.kill(), w3.kill()]);
    const rest: Agent[] = [first, s2, w1, w2];
    await allSee(rest, [s3, w3], "failed");
    await allSee(rest, rest, "alive");
    const back = await Promise.all([start.serf("s3", s3.address), start.ours("w3", w3.address)]);
    await allSee([...rest, ...back], [...rest, ...back], "alive");
  },
);

test(
  "a paused agent that was declared failed is alive again as soon as it continues",
  { timeout: 60_000 },
  async () => {
    const { serf, ours } = await startPair(undefined, "ours");
    ours.signal("SIGSTOP");
    await sees(serf, ours, { status: "failed" });
    ours.signal("SIGCONT");
    await sees(serf, ours, { status: "alive" });
    await sees(ours, serf, { status: "alive" });
  },
);

async function allSee(
  agents: readonly Agent[],
  members: readonly Agent[],
  status: string,
): Promise<void> {
  await Promise.all(
    agents.flatMap((agent) => members.map((member) => sees(agent, member, { status }))),
  );
}
