// @module-tag serf
import { expect, onTestFinished, test, vi } from "vitest";
import type { Agent } from "./agents.ts";
import {
  type SerfEvent,
  type SerfMember,
  type SerfQueryOptions,
  startSerfMember,
} from "../../../src/serf/index.ts";
import { eventually, listOf } from "../../node/open-sockets.ts";
import { insist, startSerf } from "./serf-agent.ts";

/** A member in this process, which answers queries with their own payload. */
async function startMember(name: string, peer: Agent) {
  const member = await startSerfMember({
    name,
    listen: { host: "127.0.0.1", port: 0 },
    tags: { role: "web" },
    profile: "local",
    // The profile allows one second for a join, which is too little on a busy machine.
    config: { streamTimeoutMs: 30_000 },
    answerQuery: ({ payload }) => payload,
  });
  onTestFinished(() => member.close());
  const events: SerfEvent[] = [];
  member.subscribe((event) => events.push(event));
  const [host = "", port] = peer.address.split(":");
  await member.join([{ host, port: Number(port) }]);
  return { member, events };
}

const statusOf = (member: SerfMember, name: string) => () => member.member(name)?.status;

const eventsIn = (events: readonly SerfEvent[]) => () =>
  events.flatMap((event) =>
    event.type === "user" ? [`${event.name} ${Buffer.from(event.payload).toString()}`] : [],
  );

test("events travel both ways, except those from before a member joined", async () => {
  const serf = await startSerf({ name: "s", at: "127.0.0.31" });
  const first = await startMember("w1", serf);
  await serf.run("event", "early", "v0");
  await eventually(eventsIn(first.events)).toEqual(["early v0"]);
  // Until it goes round no more; the states of all still hold it.
  await expect.poll(() => serf.run("info")).toContain("event_queue = 0");
  await eventually(() => first.member.driver.counts().queued).toBe(0);
  const { member, events } = await startMember("w2", serf);
  await serf.run("event", "deploy", "v1");
  await eventually(eventsIn(events)).toEqual(["deploy v1"]);
  member.sendEvent("done", Buffer.from("v1"));
  await serf.logs("user-event: done");
  expect(member.malformed()).toBe(0);
});

test(
  "queries are answered by the members that their filters select",
  { timeout: 60_000 },
  async () => {
    const serf = await startSerf({ name: "s", at: "127.0.0.31" });
    await startMember("w", serf);
    const toWeb = ["query", "-tag=role=^w.b$", "-relay-factor=1", "echo", "hello"] as const;
    const answer = await insist(serf, toWeb, "Response from 'w': hello");
    expect(answer).toContain("Ack from 'w'");
    const others = await serf.run("query", "-tag=role=^db$", "echo", "hello");
    expect(others).toContain("Total Acks: 0");
    // Asks all members for an ack.
    await insist(serf, ["reachability"], "Successfully contacted all live nodes");
  },
);

test("agents answer our queries, and so do their handlers", { timeout: 60_000 }, async () => {
  const handler = "query:where=echo $SERF_SELF_NAME";
  const s1 = await startSerf(
    { name: "s1", at: "127.0.0.31", tags: { role: "db" } },
    `-event-handler=${handler}`,
  );
  await startSerf({ name: "s2", at: "127.0.0.32", join: s1 }, `-event-handler=${handler}`);
  const { member } = await startMember("w", s1);
  await eventually(() => member.member("s2")?.status).toBe("alive");
  const ask = async (options: SerfQueryOptions) => {
    const answers = await listOf(member.query("where", Buffer.from("w"), options));
    const said = answers.map((answer) =>
      answer.type === "ack" ? `${answer.from} ack` : Buffer.from(answer.payload).toString().trim(),
    );
    return said.toSorted();
  };
  // On a busy machine a handler may come too late.
  await vi.waitFor(async () => {
    expect(await ask({ timeoutMs: 2000 })).toEqual(["s1", "s1 ack", "s2", "s2 ack", "w", "w ack"]);
  }, 25_000);
  await vi.waitFor(async () => {
    expect(await ask({ timeoutMs: 2000, tags: { role: "^d" }, relays: 1 })).toEqual([
      "s1",
      "s1 ack",
    ]);
  }, 25_000);
});

test("our nodes tell a second member with the same name about the conflict, and it stops", async () => {
  const serf = await startSerf({ name: "s", at: "127.0.0.31" });
  const [{ member }] = await Promise.all([startMember("w1", serf), startMember("w2", serf)]);
  const impostor = await startSerf({ name: "s", at: "127.0.0.32", join: serf });
  expect(await impostor.ended).toBe(0);
  await impostor.logs("minority in name conflict resolution");
  expect(statusOf(member, "s")()).toBe("alive");
  expect(member.member("s")?.address.host).toBe("127.0.0.31");
});

test("a failed member that an operator removes becomes left", async () => {
  const serf = await startSerf({ name: "s", at: "127.0.0.31" });
  const [{ member, events }, { member: lost }] = [
    await startMember("w1", serf),
    await startMember("w2", serf),
  ];
  await eventually(statusOf(member, "w2")).toBe("alive");
  await lost.close();
  await eventually(statusOf(member, "w2")).toBe("failed");
  await serf.run("force-leave", "w2");
  await eventually(statusOf(member, "w2")).toBe("left");
  expect(events.at(-1)).toMatchObject({ type: "leave", member: { name: "w2", status: "left" } });
});
