// What users see of a whole stack with automatic failover.
import { STANDBY_MAX_AGE_LABEL } from "@waggle/swarm-state/internal";
import { describe, expect, onTestFinished, test } from "vitest";
import { ALERT_URLS, AlertReceiver } from "../simulation/alert-receiver.ts";
import { incomplete } from "../simulation/failover/rules.ts";
import { Site, type SiteOptions } from "../simulation/failover/site.ts";
import { ROWS, type ServerSettings, type Settings, specOf } from "../simulation/failover/stack.ts";

// Managers load this code on demand, and virtual time must not pass meanwhile.
await import("../../../swarm-manager/src/features/status/status.ts");

const DB: ServerSettings = { restart: "always" };
const WEB: ServerSettings = { restart: "always", reaction: "reconnects" };
const MANAGERS = { managers: 3, workers: 0 };

/** Without options, host 1 is the manager, host 2 has the copy, and host 3 the volume. */
async function start(settings: Partial<Settings>, options: Partial<SiteOptions> = {}) {
  const site = await Site.start({
    managers: 1,
    workers: 2,
    ...options,
    settings: { db: DB, ...settings },
  });
  onTestFinished(() => expect(site.application.violation).toBeUndefined());
  await site.until(10, () => site.isArmed());
  return site;
}

async function within(site: Site, seconds: number, isTrue: () => unknown): Promise<void> {
  expect(await site.until(seconds, isTrue), await problemsOf(site)).toBe(true);
}

async function problemsOf(site: Site): Promise<string> {
  const findings = await site.swarm.settle(site.explain()).catch(() => []);
  return findings
    .filter(({ severity }) => severity === "problem")
    .map(({ text, advice }) => [text, ...advice].join(" "))
    .join("\n");
}

const isArmed = (site: Site) => site.swarm.settle(site.isArmed());
const schemaOf = ({ application, home }: Site) => application.read(home).schema;
const deploy = (site: Site, version: number) =>
  site.deploy({ spec: specOf(site.settings, version) });

async function loseHome(site: Site): Promise<void> {
  const { home } = site;
  home.crash("power");
  await within(site, 45, () => site.application.database);
}

describe("the status is not armed", () => {
  test("with two of three managers, which one alert says, and nothing is fenced", async () => {
    const { onWebhook, messages } = new AlertReceiver((text) => expect.fail(text));
    const site = await start({ files: DB }, { ...MANAGERS, onWebhook });
    const { swarm, home, standby, application } = site;
    await swarm.settle(home.client.alerts.set({ Webhook: ALERT_URLS.webhook }));
    const third = swarm.hosts.find((host) => host !== home && host !== standby)!;
    third.crash("power");
    await swarm.advance(90_000);
    expect(await isArmed(site)).toBe(false);
    expect(await problemsOf(site)).toContain(
      `2 of 3 managers work: start or replace ${third.name}`,
    );
    expect(messages.flatMap(({ began }) => began.map(({ key }) => key))).toEqual([
      `node/${third.nodeId}/node-down`,
    ]);
    expect(messages[0]?.text).toMatch(/not armed for: (?=.*shop_rows)(?=.*shop_files)/);
    const { Problems, Risks } = await swarm.settle(home.client.status());
    expect(Problems.map(({ Text }) => Text)).toEqual([
      `Node ${third.name} is down. Only 2 of 3 managers work, and the swarm cannot lose another. These volumes would not fail over: shop_files, shop_rows.`,
    ]);
    expect(Risks.map(({ Code }) => Code)).toEqual(["no-backup"]);

    const { database } = application;
    standby!.crash("power");
    expect(await site.until(40, () => application.database !== database)).toBe(false);
  });

  test("with two managers, which one alert says until the stack accepts it", async () => {
    const { onWebhook, messages } = new AlertReceiver((text) => expect.fail(text));
    const site = await start({ files: DB }, { managers: 2, workers: 0, onWebhook });
    const { swarm, home } = site;
    await swarm.settle(home.client.alerts.set({ Webhook: ALERT_URLS.webhook }));
    await swarm.advance(90_000);
    expect(messages.flatMap(({ began }) => began.map(({ subject }) => subject))).toEqual([
      "automatic failover (too few managers)",
    ]);
    const labels = { "waggle.accept-risks": "quorum" };
    await swarm.settle(site.deploy({ spec: specOf({ ...site.settings, labels }, 1) }));
    await swarm.advance(90_000);
    expect((await swarm.settle(home.client.alerts.inspect())).Open).toEqual([]);
  });

  test("while the copy is older than `max_age`", async () => {
    const site = await start({ labels: { [STANDBY_MAX_AGE_LABEL]: "40s" } });
    site.home.tasks.volumes.stores.pauseMs = 8_000;
    await within(site, 45, async () => !(await site.isArmed()));
    expect(await problemsOf(site)).toContain("older than the 40 s that `max_age` allows");
    site.home.tasks.volumes.stores.pauseMs = 0;
    await within(site, 70, () => site.isArmed());
  });

  test.each([
    ["memory", { megabytes: 600 }, "insufficient resources"],
    ["a host port", { hostPort: 5432 }, "port already in use"],
  ])("if the standby lacks %s, and no command takes the volume there", async (_, needs, cause) => {
    const worker = { ...WEB, ...needs, constraint: "node.hostname==host-2" };
    const site = await start({ db: { ...DB, ...needs, constraint: "node.role==worker" }, worker });
    const reason = new RegExp(`shop_db could not start on node host-2: .*${cause}`);
    expect([await isArmed(site), await problemsOf(site)]).toEqual([
      false,
      expect.stringMatching(reason),
    ]);
    const { volumes } = site.swarm.host(1).client;
    await expect(site.swarm.settle(volumes.move(ROWS, "host-2"))).rejects.toThrow(reason);
    site.home.crash("power");
    await site.swarm.advance(45_000);
    await expect(site.swarm.settle(volumes.failover(ROWS))).rejects.toThrow(reason);
    expect(site.home.number).toBe(3);
  });

  test("if a web server could run nowhere else", async () => {
    const site = await start({ web: { ...WEB, constraint: "node.hostname==host-3" } });
    expect(await isArmed(site)).toBe(false);
    expect(await problemsOf(site)).toContain("shop_web runs only on node host-3");
  });
});

test("the copy moves to a node that has room for the database", async () => {
  const db = { ...DB, megabytes: 600 };
  const site = await start({ db }, { workers: 3 });
  const { name } = site.standby!;
  const worker = { ...WEB, megabytes: 600, constraint: `node.hostname==${name}` };
  await site.swarm.settle(site.deploy({ spec: specOf({ db, worker }, 1) }));
  await within(site, 45, async () => site.standby?.name !== name && (await site.isArmed()));
});

test("displaced tasks leave the database its room, also when it restarts later", async () => {
  const web = { ...WEB, megabytes: 200, replicas: 8 };
  const db = { ...DB, megabytes: 500 };
  const site = await start({ db, web: { ...web, replicas: 6 } }, MANAGERS);
  expect(await isArmed(site)).toBe(true);
  site.home.crash("power");
  await site.swarm.advance(22_000);
  const { id, version, spec } = site.view!.byName("service", "shop_web")!;
  const mode = { type: "replicated", replicas: web.replicas } as const;
  await site.swarm.settle(site.control.updateService({ id, version, spec: { ...spec, mode } }));
  await site.swarm.advance(1_000);
  const { findings } = await site.swarm.settle(site.control.explain({ kind: "service", id }));
  expect(findings.flatMap(({ details }) => details).join()).toContain("kept for shop_db");
  await within(site, 30, () => site.application.database);

  const { host, task } = site.application.database!;
  host.tasks.kill(task.id);
  await within(site, 10, () => site.application.database);
});

describe("a broken link stops no database", () => {
  async function breakLinkToLeader(site: Site, seconds: number): Promise<void> {
    const { swarm, home, application } = site;
    const { database } = application;
    site.breakLink(home, swarm.leader!);
    site.breakLink(swarm.leader!, home);
    expect(await site.until(seconds, () => application.database !== database)).toBe(false);
    expect(site.view!.get("task", database!.task.id)?.desiredState).toBe("running");
  }

  test("to the only manager, until the machine is lost too", async () => {
    const site = await start({});
    await breakLinkToLeader(site, 160);
    expect(await isArmed(site)).toBe(false);
    expect(await problemsOf(site)).toContain("The leader does not reach its node host-3");
    await loseHome(site);
  });

  test("to a leader that has the copy", async () => {
    const site = await start({}, MANAGERS);
    while (site.swarm.leader !== site.standby) {
      await site.swarm.settle(site.swarm.leader!.manager!.transferLeadership());
      await site.swarm.advance(3_000);
    }
    await breakLinkToLeader(site, 60);
  });
});

describe("a migration", () => {
  test("survives a power cut soon after its deployment", async () => {
    const site = await start({ web: WEB });
    await site.swarm.settle(deploy(site, 2));
    await site.swarm.advance(5_000);
    await loseHome(site);
    expect([schemaOf(site), await problemsOf(site)]).toEqual([
      2,
      expect.not.stringContaining("job"),
    ]);
  });

  /** Deploys revision 3, and keeps the copies after its job from arriving. */
  async function migrateWithoutCopy(site: Site): Promise<{ deployed: ReturnType<typeof deploy> }> {
    const deployed = deploy(site, 2);
    await within(site, 30, () => schemaOf(site) === 2);
    site.home.tasks.volumes.stores.pauseMs = 8_000;
    return { deployed };
  }

  test("that a failover undoes is a problem, until the next deployment runs it again", async () => {
    const site = await start({ web: WEB });
    await site.swarm.settle((await migrateWithoutCopy(site)).deployed);
    await loseHome(site);
    await site.swarm.advance(20_000);
    expect(schemaOf(site)).toBe(1);
    expect(await problemsOf(site)).toContain("before the job shop_web-pre-start-1 of revision 3");
    expect(await site.swarm.settle(deploy(site, 2))).toMatchObject({
      number: 4,
      state: "deployed",
    });
    expect([schemaOf(site), await problemsOf(site)]).toEqual([
      2,
      expect.not.stringContaining("job"),
    ]);
    expect((await site.swarm.settle(deploy(site, 2))).number).toBe(4);
  });

  test("that a failover undoes during its deployment makes that roll back", async () => {
    const site = await start({ web: { ...WEB, replicas: 20, constraint: "node.role==manager" } });
    const { deployed } = await migrateWithoutCopy(site);
    await site.swarm.advance(2_000);
    site.home.crash("power");
    expect(await site.swarm.settle(deployed)).toMatchObject({ rollbackTo: 2, state: "deployed" });
    expect([schemaOf(site), await problemsOf(site)]).toEqual([
      1,
      expect.not.stringContaining("job"),
    ]);
  });
});

test("a machine that shuts down leaves a fresh copy", async () => {
  const site = await start({});
  const { swarm, home, application } = site;
  await swarm.advance(15_000);
  const { rows } = application.read(home);
  await swarm.settle(home.stop({ stopTasks: true }));
  await swarm.settle(site.control.failoverVolume({ name: ROWS }));
  await within(site, 45, () => application.database);
  expect(application.read(site.home).rows).toBeGreaterThan(rows);
});

test("`explain`, `volume ls` and the events follow a failover, and advise no command", async () => {
  const site = await start({ web: { restart: "no", reaction: "exits" } });
  const { swarm, home } = site;
  const { client } = swarm.host(1);
  home.crash("power");
  await swarm.advance(22_000);
  for (const { Findings } of [
    await swarm.settle(client.stacks.explain("shop")),
    await swarm.settle(client.services.explain("shop_db")),
    await swarm.settle(client.services.explain("shop_web")),
    await swarm.settle(client.nodes.explain(home.name)),
  ]) {
    expect(Findings[0]?.Text).toContain("is failing over by itself from node host-3 to host-2");
    expect(JSON.stringify(Findings)).not.toMatch(/swarm-node (?:volume|restart)/);
  }
  const { Standby } = await swarm.settle(client.volumes.inspect(ROWS));
  expect(Standby?.AutoFailover).toMatchObject({ Armed: false, InProgress: true, HasFence: true });
  await within(site, 20, () => site.application.database);

  const read = async () => {
    const until = String(Math.ceil(site.volume()!.sinceMs / 1_000));
    const filters = { type: ["volume"], scope: ["swarm"] };
    const states: unknown[] = [];
    for await (const { Actor } of client.events({ since: "1", until, filters })) {
      states.push(Actor.Attributes);
      if (states.length === 2) break;
    }
    return states;
  };
  expect(await swarm.settle(read())).toMatchObject([
    { name: ROWS, state: "started", automatic: "true", "from.id": home.nodeId },
    { name: ROWS, state: "completed", "node.id": site.home.nodeId },
  ]);
});

test("services that allow no restart run again after the whole network was away", async () => {
  const worker = { restart: "on-failure:2", reaction: "exits" } as const;
  const web = { restart: "no", reaction: "hangs" } as const;
  const site = await start({ db: { restart: "no" }, web, worker }, MANAGERS);
  for (const host of site.swarm.hosts) site.cutOff(host);
  await site.swarm.advance(40_000);
  expect(site.application.database).toBeUndefined();
  site.heal();
  site.application.cutOff.clear();
  await within(site, 40, () => incomplete(site).length === 0);
});

test("a service that has failed by itself stays down, also through a failover", async () => {
  const site = await start({ worker: { ...WEB, restart: "no", constraint: "node.role==manager" } });
  await site.swarm.advance(5_000);
  const { host, task } = site.application.working("worker")[0]!;
  host.tasks.kill(task.id);
  await site.swarm.advance(10_000);
  await loseHome(site);
  await site.swarm.advance(20_000);
  expect(incomplete(site)).toEqual(["worker"]);
});
