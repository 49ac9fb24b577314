// When a volume fails over by itself, and when it must not.
import { STANDBY_FAILOVER_LABEL, STANDBY_MAX_AGE_LABEL } from "@waggle/swarm-state/internal";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ALERT_URLS, AlertReceiver } from "../simulation/alert-receiver.ts";
import { Site, type SiteOptions } from "../simulation/fence/site.ts";
import { serviceOf, volume } from "../simulation/shop.ts";
import { DATA_DIRECTORY } from "../../src/testing/host.ts";

async function armed(options: SiteOptions = {}): Promise<Site> {
  const site = await Site.start({ managers: 1, workers: 2, ...options });
  onTestFinished(() => expect(site.violation).toBeUndefined());
  await site.untilArmed();
  return site;
}

async function explained({ swarm, control, view }: Site): Promise<string> {
  const explanation = control.explain({ kind: "service", id: view!.byName("service", "db")!.id });
  await swarm.advance(100);
  await vi.dynamicImportSettled();
  const { findings } = await swarm.settle(explanation);
  return findings.map(({ severity, text }) => `${severity}: ${text}`).join("\n");
}

function untilFailedOver(site: Site, timeoutMs?: number): Promise<number> {
  const { number } = site.standby;
  return site.until("the failover", () => site.answering.includes(number), timeoutMs);
}

function expectUndisturbed({ starts, fencedWrites, answering, home }: Site): void {
  expect([starts.length, fencedWrites, answering]).toEqual([1, 0, [home.number]]);
}

function setFailover(site: Site, value: string): Promise<void> {
  return site.update((spec) => ({
    ...spec,
    labels: { ...spec.labels, [STANDBY_FAILOVER_LABEL]: value },
  }));
}

describe("a volume fails over", () => {
  test.each<[string, (site: Site) => void]>([
    ["loses its power", ({ home }) => home.crash("power")],
    ["is cut off", ({ home, swarm }) => swarm.cutOff(home)],
    ["freezes", ({ home }) => home.freeze(100_000)],
    ["is killed", ({ home }) => home.crash("process")],
  ])("within 45 s if its node, the leader, %s", async (_title, fault) => {
    const site = await armed({ managers: 3, workers: 0, home: 1 });
    const failedOver = site.standby.number;
    fault(site);
    await site.until("the failover", () => site.answering.includes(failedOver), 45_000);
    expect(site.answering).toEqual([failedOver]);
  });

  test("once, names the lost interval, and keeps the old data", async () => {
    const { onWebhook, messages } = new AlertReceiver((text) => expect.fail(text));
    const site = await armed({ onWebhook });
    const { swarm, home, standby } = site;
    await swarm.settle(swarm.host(1).client.alerts.set({ Webhook: ALERT_URLS.webhook }));
    swarm.cutOff(home);
    await untilFailedOver(site);
    await swarm.advance(100_000);
    expect(messages.map(({ text }) => text).join()).toMatch(
      /data has failed over from node host-3 to host-2. It lacks the writes between .* and /,
    );
    expect(home.tasks.running()).toEqual([]);
    const later = home.tasks.volumes.contents.get("data");

    swarm.network.heal();
    await site.until("a copy on the old node", () => site.standby === home);
    standby.crash("power");
    await swarm.advance(90_000);
    expect([site.starts.length, home.tasks.volumes.contents.get("data")]).toEqual([2, later]);

    await swarm.settle(standby.start());
    for (const name of ["data", "log"]) {
      await swarm.settle(site.control.removeVolume({ name, nodeId: home.nodeId }));
    }
    await site.untilArmed();
  });

  test("after ten minutes if its machine was shut down", async () => {
    const site = await armed();
    await site.swarm.settle(site.home.stop({ stopTasks: true }));
    await site.swarm.advance(540_000);
    expect(await explained(site)).toContain("may be rebooting");
    await untilFailedOver(site, 90_000);
  });

  test("by a command only when the old task is fenced", async () => {
    const site = await armed();
    site.home.crash("process");
    await site.until(
      "the verdict",
      () => site.view?.get("node", site.home.nodeId!)?.status.state === "down",
    );
    await site.swarm.settle(site.control.failoverVolume({ name: "data" }));
    expect(site.answering).toEqual([site.home.number]);
    await untilFailedOver(site);
    expect(site.volume?.standby?.lastFailover).toBeUndefined();
  });
});

describe("nothing stops", () => {
  test.each<[string, (site: Site) => Site["home"]]>([
    ["the managers", ({ swarm }) => swarm.host(1)],
    ["the standby", ({ standby }) => standby],
  ])("without %s", async (_title, hostOf) => {
    const site = await armed();
    const host = hostOf(site);
    host.crash("power");
    await site.swarm.advance(90_000);
    await site.swarm.settle(host.start());
    await site.untilArmed();
    site.swarm.cutOff(host);
    await site.swarm.advance(150_000);
    site.swarm.network.heal();
    await site.swarm.advance(40_000);
    expectUndisturbed(site);
  });

  test("if its node crashes and starts again without managers", async () => {
    const site = await armed();
    site.swarm.host(1).crash("power");
    site.home.crash("process");
    await site.swarm.settle(site.home.start());
    await site.swarm.advance(60_000);
    expectUndisturbed(site);
  });

  test("during a slow update of all nodes", async () => {
    const site = await armed({ managers: 3, workers: 0, home: 1 });
    for (const host of site.swarm.hosts) {
      await site.swarm.settle(host.stop());
      await site.swarm.advance(50_000);
      await site.swarm.settle(host.start());
      await site.swarm.advance(5_000);
    }
    await site.untilArmed();
    expectUndisturbed(site);
  });

  test.each([[[3]], [[1, 2, 3]]])("while the hosts %j lack CPU", async (numbers) => {
    const site = await armed();
    for (const number of numbers) site.swarm.host(number).starve(3_000);
    await site.swarm.advance(240_000);
    expectUndisturbed(site);
  });

  test("when the key is added to a copy on the only manager, or removed", async () => {
    const site = await Site.start({ workers: 2, labels: { [STANDBY_FAILOVER_LABEL]: "manual" } });
    expect([site.standby.number, site.home.fences.timers.size]).toEqual([1, 0]);
    await setFailover(site, "auto");
    await site.untilArmed();
    expect(await explained(site)).toContain(
      "info: Volume data fails over by itself to node host-2",
    );
    await setFailover(site, "manual");
    await site.swarm.advance(5_000);
    site.swarm.cutOff(site.home);
    await site.swarm.advance(60_000);
    expectUndisturbed(site);
  });

  test.each([
    [1, "no leader would be left"],
    [2, "its loss would stop"],
  ])("with two machines and the volume on host %i", async (home, reason) => {
    const site = await Site.start({ workers: 1, home });
    expect(await explained(site)).toMatch(new RegExp(`problem: .* is not armed.*${reason}`));
    site.standby.crash("power");
    await site.swarm.advance(60_000);
    expectUndisturbed(site);
  });
});

describe("a volume stays, and runs again when its node returns,", () => {
  async function expectRefusal(site: Site, reason: RegExp): Promise<void> {
    site.swarm.cutOff(site.home);
    await site.swarm.advance(90_000);
    expect(await explained(site)).toMatch(reason);
    site.swarm.network.heal();
    await site.until("an answer", () => site.answering.length > 0);
    expect(new Set(site.starts).size).toBe(1);
  }

  test("if its copy is damaged", async () => {
    const site = await armed();
    site.standby.tasks.volumes.stores.damage(site.volume!.standby!.copy!.storeId);
    await expectRefusal(site, /problem: Volume data has not failed over.*damaged/);
  });

  test("if its copy is too old", async () => {
    const site = await armed({ labels: { [STANDBY_MAX_AGE_LABEL]: "40s" } });
    // Copies pass through the leader.
    site.swarm.host(1).crash("power");
    await site.swarm.advance(60_000);
    site.swarm.cutOff(site.home);
    await site.swarm.settle(site.swarm.host(1).start());
    await expectRefusal(site, /problem: Volume data has not failed over.*max_age/);
  });

  test("after all machines have lost their power", async () => {
    const site = await armed();
    for (const host of site.swarm.hosts) host.crash("power");
    for (const host of site.swarm.hosts) {
      await site.swarm.settle(host.start());
      await site.swarm.advance(90_000);
    }
    expect(site.starts.map(({ number }) => number)).toEqual([3, 3]);
  });
});

test("a volume can move away and back, and leaves no fence", async () => {
  const site = await armed();
  const { home, standby } = site;
  for (const { nodeId = "", number } of [standby, home]) {
    await site.swarm.settle(site.control.moveVolume({ name: "data", nodeId, replace: true }));
    await site.until("the move", () => site.answering.includes(number));
    await site.untilArmed();
  }
  await site.swarm.settle(
    site.control.removeService({ id: site.view!.byName("service", "db")!.id }),
  );
  await site.swarm.advance(90_000);
  expect([site.fencedWrites, home.fences.timers.size, standby.fences.timers.size]).toEqual([
    0, 0, 0,
  ]);
});

test("a task that cannot be fenced starts only when automatic failover is off", async () => {
  const site = await armed();
  const { spec } = serviceOf("dump", { mounts: [volume("data")], engineNetwork: "host" });
  await site.swarm.settle(site.control.createService({ spec }));
  await site.until("its start", () => site.starts.length === 2);
  expect(site.volume?.standby?.lease).toBeUndefined();
  expect(await explained(site)).toContain(
    "dump mounts volume data and uses the network of its host",
  );
});

test("a paused standby node disarms the failover, and that is a problem", async () => {
  const site = await armed();
  const { id, version, spec } = site.view!.get("node", site.standby.nodeId!)!;
  await site.swarm.settle(
    site.control.updateNode({ id, version, spec: { ...spec, availability: "pause" } }),
  );
  await site.until("the lease to end", () => site.volume?.standby?.lease === undefined);
  expect(await explained(site)).toMatch(/problem: .* takes no new tasks/);
});

test("a node that cannot read its leases starts no task with a volume without the leader", async () => {
  const site = await armed();
  const { swarm, home } = site;
  home.resumeTasks = "all";
  const disk = home.disk.open(home.member!.network.clock, (work) => Promise.resolve().then(work));
  await swarm.settle(disk.replace(`${DATA_DIRECTORY}/leases.json`, "{"));
  home.crash("power");
  await untilFailedOver(site);
  swarm.cutOff(home);
  await swarm.settle(home.start());
  await swarm.advance(40_000);
  expect(home.tasks.running()).toEqual([]);
  swarm.network.heal();
  await swarm.advance(40_000);
  expect(site.starts.map(({ number }) => number)).toEqual([3, 2]);
});
