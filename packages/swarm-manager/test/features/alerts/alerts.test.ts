import { defaultTaskSpec, type Task, type Volume } from "@waggle/swarm-state";
import { volumeId } from "@waggle/swarm-state/internal";
import { describe, expect, it, vi } from "vitest";
import { ALERT_BURST_MAX, ALERT_TEXT_MAX } from "../../../src/features/alerts/limits.ts";
import { restoreCluster } from "../../../src/recovery/restore-cluster.ts";
import { spec, StagedSwarm } from "../../explain/staged-swarm.ts";
import { refused } from "../../support/control.ts";
import { change, create } from "../../support/open-store.ts";
import { idOf, node } from "../../support/samples.ts";
import { startAlertedSwarm, WEBHOOK } from "./alerted-swarm.ts";

const SWARM = { clusterId: idOf("cluster") };
const DISK = { conditions: [{ kind: "disk", message: "the disk is full" }] } as const;
const placed = (constraint: string) => ({
  placement: { ...defaultTaskSpec({ image: "" }).placement, constraints: [constraint] },
});

/** Each task runs for a moment, and fails. */
const crashing = (error: string) => (task: Task) =>
  task.status.state === "running"
    ? ({ state: "failed", error } as const)
    : ({ state: "running" } as const);

describe("what is posted", () => {
  it("posts a problem after a minute, and its end; a shorter one is not posted", async () => {
    const { swarm, wait, posted } = await startAlertedSwarm();
    await swarm.connect("b", DISK);
    await swarm.connect("c", DISK);
    await wait(50);
    await swarm.connect("c");
    await wait(8);
    expect(posted()).toEqual([]);
    await wait(200);
    await swarm.connect("b");
    await wait(70);
    expect(posted()).toEqual(["+node b", "-node b"]);
  });

  it("posts a crash loop once, and a single crash not at all", async () => {
    const { swarm, wait, posted } = await startAlertedSwarm();
    await swarm.deploy(spec(1));
    swarm.behaviour = crashing("exit 1");
    await swarm.pass(100, 1);
    swarm.behaviour = () => ({ state: "running" });
    await wait(400);
    expect([swarm.tasks().length, posted()]).toEqual([2, []]);
    swarm.behaviour = crashing("exit 1");
    await wait(300);
    expect(posted()).toEqual(["+service web"]);
    swarm.behaviour = () => ({ state: "running" });
    await wait(450);
    expect(posted()).toEqual(["+service web", "-service web"]);
  });

  it("is silent about a slow update, a scale to 0, and a drained worker that is switched off", async () => {
    const { swarm, wait, posted } = await startAlertedSwarm();
    const update = {
      parallelism: 1,
      delayMs: 60_000,
      failureAction: "pause",
      monitorMs: 5_000,
      maxFailureRatio: 0,
      order: "stop-first",
    } as const;
    await swarm.deploy(spec(4, {}, { update }));
    await swarm.deploy(spec(4, placed("node.labels.old!=yes"), { update }));
    await swarm.deploy(spec(0, {}, { name: "idle" }));
    await swarm.updateNode("c", { availability: "drain" });
    await swarm.disconnect("c", "bye");
    await wait(200);
    expect([swarm.node("c").status.state, posted()]).toEqual(["down", []]);
  });

  it("gives one message for a dead node with forty databases, with each command", async () => {
    const { swarm, wait, posted, messages, failing } = await startAlertedSwarm();
    const names = Array.from({ length: 40 }, (_, at) => `customer_${at}_postgres`);
    const sizes = { pauseMs: 0, tookMs: 0, sentBytes: 0, bytes: 0, comparedAtMs: 0 };
    for (const name of names) {
      const copy = {
        ...sizes,
        nodeId: idOf("c"),
        storeId: volumeId(name),
        atMs: swarm.clock.now() - 120_000,
      };
      const pin = {
        name: `${name}_data`,
        nodeId: idOf("b"),
        sinceMs: 0,
        isCreated: true,
        standby: { copy },
      };
      await swarm.store.update((tx) =>
        tx.create<Volume>({ kind: "volume", id: volumeId(pin.name), ...pin }),
      );
      const mounts = [
        { type: "volume", source: pin.name, target: "/data", readOnly: false },
      ] as const;
      const { container } = defaultTaskSpec({ image: "postgres", mounts });
      await swarm.api.createService({
        spec: spec(1, { container }, { name, labels: { "waggle.pin-volumes": "true" } }),
      });
    }
    await swarm.connect("b", {
      engine: { version: "1", labels: {}, executors: ["process", "docker"] },
    });
    await swarm.pass();
    await swarm.disconnect("b", "bye");
    await wait(100);
    const work = { work: "copy", code: "", message: "", count: 1, atMs: 0 };
    failing.push({ ...work, reconciler: "volumes", key: volumeId("customer_1_postgres_data") });
    await wait(100);
    expect(posted()).toEqual(["+node b"]);
    const lines = messages[0]!.text.split("\n");
    expect(
      lines.find((line) => line.startsWith("Services that are down: "))?.split(", "),
    ).toHaveLength(40);
    for (const name of names) {
      expect(lines).toContain(`swarm-node volume failover ${name}_data  # copy: 3 min old`);
    }
  });

  it("adds the problems that follow some seconds later to the same message", async () => {
    const { swarm, wait, posted } = await startAlertedSwarm();
    await swarm.deploy(spec(1, placed("node.hostname==a")));
    await swarm.disconnect("b", "bye");
    await wait(50);
    swarm.behaviour = crashing("no database");
    await wait(150);
    expect(posted()).toEqual(["+node b +service web"]);
  });

  it("counts a web server that fails without its database as a part of the lost node", async () => {
    const { swarm, wait, posted } = await startAlertedSwarm();
    const labels = { "com.docker.stack.namespace": "shop" };
    await swarm.deploy(spec(1, placed("node.hostname==b"), { name: "db", labels }));
    await swarm.deploy(spec(1, placed("node.hostname==a"), { labels }));
    await swarm.disconnect("b", "bye");
    await wait(100);
    swarm.behaviour = crashing("no database");
    await wait(200);
    expect(posted()).toEqual(["+node b"]);
    await swarm.api.removeService({ id: swarm.store.view().byName("service", "db")!.id });
    await wait(150);
    expect(posted()).toEqual(["+node b", "+service web"]);
  });

  it("does not end a node's condition because the node is down, and hides no other problem behind it", async () => {
    const { swarm, wait, posted } = await startAlertedSwarm();
    await swarm.connect("b", DISK);
    await wait(70);
    await swarm.disconnect("b", "bye");
    await wait(150);
    await swarm.deploy(spec(1, placed("node.labels.gpu==yes")));
    await wait(70);
    expect(posted()).toEqual(["+node b", "+node b", "+service web"]);
  });

  it("gives one short message for more dead nodes than the state keeps alerts", async () => {
    const { swarm, wait, messages } = await startAlertedSwarm();
    const status = { state: "down", message: "", address: "" } as const;
    await create(
      swarm.store,
      ...Array.from({ length: 1_100 }, (_, at) => node(`n${at}x`, { status })),
    );
    await wait(200);
    expect(messages).toHaveLength(1);
    expect(messages[0]!.text).toMatch(/1100 new problems[^]* and 1050 more\n/);
    expect(messages[0]!.text.length).toBeLessThan(ALERT_TEXT_MAX + 100);
  });

  it("explains no service whose tasks have not changed, except once a minute", async () => {
    const { swarm, wait } = await startAlertedSwarm();
    await swarm.deploy(spec(1));
    await wait(10);
    const reads: string[] = [];
    const fork = swarm.store.fork.bind(swarm.store);
    vi.spyOn(swarm.store, "fork").mockImplementation((options) => {
      const forked = fork(options);
      const view = forked.view();
      const tasksOf = view.tasksOfService.bind(view);
      vi.spyOn(view, "tasksOfService").mockImplementation((id) => (reads.push(id), tasksOf(id)));
      return Object.assign(forked, { view: () => view });
    });
    await wait(120);
    expect(reads).toHaveLength(2);
  });
});

describe("floods", () => {
  it("keeps the alert of a flapping problem open", async () => {
    const { swarm, wait, posted } = await startAlertedSwarm();
    for (let round = 0; round < 10; round++) {
      await swarm.connect("b", round % 2 === 0 ? DISK : {});
      await wait(90);
    }
    expect(posted()).toEqual(["+node b", "-node b", "+node b"]);
    await wait(900);
    expect(posted().slice(3)).toEqual(["-node b"]);
  });

  it("limits the rate of messages, and loses no problem", async () => {
    const { wait, messages, failing } = await startAlertedSwarm();
    for (let at = 0; at < 30; at++) {
      failing.push({
        reconciler: `r${at}`,
        key: "",
        work: "work",
        code: "",
        message: "",
        count: 1,
        atMs: 0,
      });
      await wait(70);
    }
    expect(messages.length).toBeLessThanOrEqual(ALERT_BURST_MAX + (30 * 70) / 120);
    await wait(130);
    expect(messages.flatMap(({ began }) => began)).toHaveLength(30);
  });
});

describe("the receiver", () => {
  it("gets users' text as text, and no password of a URL", async () => {
    const { swarm, wait, messages } = await startAlertedSwarm();
    swarm.behaviour = crashing(
      "<!channel> @all ```\n\u001b[2J\u202e[a](https://x.example) pg://u:p4ss@db/x `",
    );
    await swarm.deploy(spec(1));
    await wait(100);
    const [heading, fence, ...lines] = messages[0]!.text.split("\n");
    expect([heading, fence, lines.pop()]).toEqual([
      expect.stringMatching(/^Waggle [\w ,:-]*\.$/),
      "```",
      "```",
    ]);
    expect(lines.join()).toContain("!channel");
    expect(lines.join()).not.toMatch(/[<@`\p{C}]|:\/\/|p4ss/u);
  });

  it("gets what happened during its failure, in order", async () => {
    const { swarm, wait, posted, receiver } = await startAlertedSwarm();
    receiver.answer = () => 503;
    await swarm.connect("b", DISK);
    await wait(100);
    await swarm.connect("b");
    await wait(100);
    receiver.answer = () => 200;
    await wait(70);
    expect(posted()).toEqual(["+node b", "-node b"]);
  });

  it("gets only a short text if it refuses more", async () => {
    const { swarm, wait, messages, receiver } = await startAlertedSwarm();
    receiver.answer = (json) => (json.length > 2_000 || json.includes('"id"') ? 400 : 200);
    const status = { state: "down", message: "", address: "" } as const;
    await create(
      swarm.store,
      ...Array.from({ length: 50 }, (_, at) => node(`n${at}x`, { status })),
    );
    await wait(70);
    expect(messages).toEqual([
      { text: expect.stringMatching(/are down: [^]*\n…\n```$/) as string },
    ]);
  });

  it("gets no sign of life while the leader cannot store a message", async () => {
    const { swarm, api, wait, receiver } = await startAlertedSwarm();
    await api.setAlerts({ urls: { heartbeat: "https://monitor.example" } });
    await swarm.connect("b", DISK);
    await wait(50);
    const update = vi.spyOn(swarm.store, "update").mockRejectedValue(new Error("no room"));
    await swarm.clock.advance(20_000);
    const { heartbeats } = receiver;
    await swarm.clock.advance(180_000);
    expect(receiver.heartbeats).toBe(heartbeats);
    update.mockRestore();
    await wait(70);
    expect(receiver.heartbeats).toBeGreaterThan(heartbeats);
  });
});

describe("the URLs", () => {
  it("posts the present problems to a new webhook, and keeps the URL that is not named", async () => {
    const { swarm, api, wait, posted } = await startAlertedSwarm();
    await swarm.connect("b", DISK);
    await wait(70);
    await api.setAlerts({ urls: { heartbeat: "http://u:SECRET@monitor.example:81/SECRET" } });
    await wait(70);
    await api.setAlerts({ urls: { webhook: `${WEBHOOK}2` } });
    await wait(70);
    expect(posted()).toEqual(["+node b", "+node b"]);
    expect(await api.getAlerts()).toMatchObject({
      webhook: "https://chat.example",
      heartbeat: "http://monitor.example:81",
    });
  });

  it.each([
    "",
    "ftp://SECRET",
    "SECRET",
    "http://[SECRET",
    "http://a/SECRET\nhttp://b",
    `http://a/${"SECRET".repeat(999)}`,
  ])("refuses invalid URL %#, and does not quote it", async (webhook) => {
    const { api } = await StagedSwarm.start();
    expect(await refused(api.setAlerts({ urls: { webhook } }))).toMatch(
      /^invalid-argument: (?!.*SECRET)/,
    );
  });

  it.each(["setAlerts", "removeAlerts", "testAlerts"])(
    "refuses %s for the role deploy",
    async (method) => {
      const { api, messages } = await startAlertedSwarm();
      const caller = { name: "ci", role: "deploy", stacks: ["shop"] } as const;
      const request = method === "setAlerts" ? { urls: { webhook: WEBHOOK } } : SWARM;
      expect(await refused(api.writeAs({ caller, method, request }))).toMatch(/^permission-denied/);
      expect(messages).toEqual([]);
    },
  );

  it("reports a redirect as the failure of a test", async () => {
    const { api, receiver } = await startAlertedSwarm();
    expect(await api.testAlerts(SWARM)).toEqual({ webhook: 200 });
    receiver.answer = () => 302;
    expect(await refused(api.testAlerts(SWARM))).toMatch(/webhook failed: .* 302\. Set the URL/);
  });

  it.each([
    [false, 1],
    [true, 0],
  ])("a restore with withoutNodes=%s keeps %i of them", async (withoutNodes, count) => {
    const { store } = (await startAlertedSwarm()).swarm;
    const self = { nodeId: idOf("a"), raftId: 1, address: "10.0.0.1:2377" };
    await change(store, ["node", self.nodeId], (node) => ({
      ...node,
      manager: { raftId: 1, address: self.address },
    }));
    await restoreCluster(store, self, { withoutNodes });
    expect(store.view().count("alerts")).toBe(count);
  });
});
