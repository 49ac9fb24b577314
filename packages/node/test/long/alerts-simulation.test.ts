import { expect, onTestFinished, test } from "vitest";
import { ALERT_URLS, AlertReceiver } from "../simulation/alert-receiver.ts";
import { type Scenario, startScenario } from "../simulation/scenario.ts";

async function start(managers: number, workers: number): Promise<[Scenario, AlertReceiver]> {
  const violations: string[] = [];
  const receiver = new AlertReceiver((text) => violations.push(text));
  const run = await startScenario(managers, workers, undefined, { onWebhook: receiver.onWebhook });
  const urls = { Webhook: ALERT_URLS.webhook, Heartbeat: ALERT_URLS.heartbeat };
  await run.call(1, ({ alerts }) => alerts.set(urls));
  onTestFinished(() => {
    expect(violations).toEqual([]);
    expect(run.swarm.trace.filter((line) => line.includes("SECRET"))).toEqual([]);
  });
  return [run, receiver];
}

function createDatabase(run: Scenario, Name: string): Promise<unknown> {
  const Mounts = ["data", "log"].map(
    (key) => ({ Type: "volume", Source: `${Name}_${key}`, Target: `/${key}` }) as const,
  );
  const Labels = { "waggle.pin-volumes": "true", "waggle.standby.every": "30s" };
  const TaskTemplate = { ContainerSpec: { Image: "postgres", Mounts } };
  return run.call(1, ({ services }) => services.create({ Name, Labels, TaskTemplate }));
}

test("a dead leader with databases gives one message, a failover none, and its return another", async () => {
  const [run, { messages }] = await start(3, 0);
  expect(run.swarm.leader?.number).toBe(1);
  for (const host of [2, 3]) await run.changeNode(host, { availability: "pause" });
  for (const name of ["shop_db", "blog_db"]) await createDatabase(run, name);
  await run.advance(5_000);
  for (const host of [2, 3]) await run.changeNode(host, { availability: "active" });
  await run.advance(20_000);
  run.host(1).crash("power");
  await run.advance(55_000);
  expect(messages).toEqual([]);
  await run.advance(120_000);
  expect(messages).toMatchObject([{ began: [{ subject: "node host-1", cause: "node-down" }] }]);
  const { text } = messages[0]!;
  expect(text).toMatch(/^Services that are down: (shop_db, blog_db|blog_db, shop_db)$/m);
  expect(text).toContain("2 of 3 managers answer. The swarm needs 2.");
  expect(text.match(/^swarm-node volume failover shop_db_\w+ {2}# copy: .* old$/gm)).toHaveLength(
    1,
  );
  await run.call(2, ({ volumes }) => volumes.failover("shop_db_data"));
  await run.advance(120_000);
  expect([run.processes().length, messages.length]).toEqual([1, 1]);
  await run.start(1);
  await run.advance(120_000);
  expect(messages.slice(1)).toMatchObject([{ began: [], ended: [{ subject: "node host-1" }] }]);
});

test("a new leader repeats only the message whose answer was lost, and ends the alert in its time", async () => {
  const [run, receiver] = await start(3, 1);
  receiver.answer = () => "lose";
  run.host(4).crash("power");
  await run.timeUntil(() => receiver.messages.length > 0, 1_000);
  receiver.answer = () => 200;
  await run.restart(run.swarm.leader!.number);
  await run.advance(100_000);
  expect([receiver.messages.length, receiver.repetitions]).toEqual([1, 1]);
  await run.start(4);
  await run.timeUntil(() => receiver.open.size === 0, 1_000);
  expect(receiver.messages).toHaveLength(2);
});

test("signs of life do not depend on the webhook, and end with the quorum", async () => {
  const [run, receiver] = await start(3, 0);
  receiver.answer = () => "hang";
  run.kill(3);
  await run.advance(130_000);
  expect(receiver.heartbeats).toBe(3);
  expect(await run.call(2, ({ alerts }) => alerts.inspect())).toMatchObject({
    Webhook: "https://chat.example",
    Waiting: 1,
    Failures: ["The leader cannot post to the webhook: the receiver did not answer within 10 s."],
  });
  await expect(run.call(2, ({ alerts }) => alerts.test())).rejects.toThrow(/webhook failed.*10 s/);
  expect(await run.explain(1)).toContain("work-failing");
  const { heartbeats } = receiver;
  run.kill(2);
  await run.advance(130_000);
  expect(receiver.heartbeats).toBe(heartbeats);
});

test("the loss of the node that has a standby copy gives one message", async () => {
  const [run, { messages }] = await start(1, 1);
  await run.changeNode(2, { availability: "pause" });
  await createDatabase(run, "db");
  await run.advance(5_000);
  await run.changeNode(2, { availability: "active" });
  await run.advance(20_000);
  run.host(2).crash("power");
  await run.advance(240_000);
  expect(messages).toMatchObject([{ began: [{ subject: "node host-2" }] }]);
  expect(messages[0]!.text).toContain("Also affected: db\n");
  await run.start(2);
  await run.advance(150_000);
  expect(messages.slice(1)).toMatchObject([{ began: [], ended: [{ subject: "node host-2" }] }]);
});
