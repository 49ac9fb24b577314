import { createServer, type IncomingHttpHeaders } from "node:http";
import { startDashboardSwarm } from "@waggle/local-swarm/testing";
import { expect, onTestFinished, test } from "vitest";
import type { Cases } from "./stage.ts";

/** These kill nodes, so they come last. */
export const failureCases: Cases = (stage) => {
  test("the tasks of a killed worker move, and the gossip page lists the worker", async () => {
    const { swarm, page, worker, open, column, see, createService } = stage();
    const spread = await createService("spread", 8, "exec sleep 1000");
    await swarm.running(spread, 8);
    await page.emulateMedia({ reducedMotion: "no-preference" });
    onTestFinished(() => page.emulateMedia({ reducedMotion: "reduce" }));
    await open("tasks", "Tasks");
    await expect
      .poll(() => column("worker-1").locator(".tile.running", { hasText: "spread" }).count())
      .toBe(2);
    await page.evaluate(`{
    const { animate } = Element.prototype;
    window.moved = [];
    Element.prototype.animate = function (...args) { moved.push(this.textContent); return animate.apply(this, args); };
  }`);
    await swarm.kill(worker);
    await column("worker-1").getByText("down", { exact: true }).waitFor();
    await see(/spread\.\d moved from worker-1 to manager-\d/);
    await expect
      .poll(() => page.locator(".column.ready .tile.running", { hasText: "spread" }).count())
      .toBe(8);
    await expect
      .poll(() => page.evaluate("moved.filter((text) => text.startsWith('spread')).length"))
      .toBeGreaterThanOrEqual(2);
    await open("nodes", "Nodes");
    await page.getByRole("row", { name: /^worker-1 down .* unknown/ }).waitFor();
    await page.getByRole("row", { name: /^manager-1 ready .*iB of .*iB/ }).waitFor();
    await page.getByRole("link", { name: "worker-1" }).click();
    await page.locator(".finding:first-of-type", { hasText: "marked as down" }).waitFor();
    await page.locator(".finding:last-of-type", { hasText: "suspected by" }).waitFor();
    await open("stacks/shop", "shop");
    await see("The requests through worker-1 (it is down) are unknown.");
    await open("nodes/gossip", "Nodes");
    await page
      .getByRole("row", { name: /worker-1 manager-\d/ })
      .first()
      .waitFor();
  });

  test("a restarted manager is found again, and a program on its port does not get the token", async () => {
    const { browser } = stage();
    const single = await startDashboardSwarm(1, 0);
    const other = await browser.newPage();
    const seen: IncomingHttpHeaders[] = [];
    const squatter = createServer(({ headers }, response) => {
      seen.push(headers);
      response.end(JSON.stringify({ proof: btoa("forged"), hasLeader: true }));
    });
    onTestFinished(async () => {
      await other.close();
      squatter.close();
      await single.stop();
    });
    const link = await single.managers[0]!.client.swarm.dashboardLink();
    const { port } = new URL(link);
    await other.goto(link);
    await other.getByText("live from manager-1").waitFor();
    await single.kill(single.managers[0]!);
    await other.getByText("No manager answers").waitFor();
    squatter.listen(Number(port), "127.0.0.1");
    await expect.poll(() => seen.length).toBeGreaterThan(2);
    expect(JSON.stringify(seen)).not.toContain(link.split("=")[1]);
    squatter.close().closeAllConnections();
    await single.startNode("manager-1", `--dashboard-addr=${port}`);
    await other.getByText("live from manager-1").waitFor();
  });

  test("when its manager is killed, the page continues at another one, and can change the swarm", async () => {
    const { swarm, page, web, managers, open, button, see, confirm } = stage();
    await open("nodes/managers", "Nodes");
    await swarm.kill(managers[0]!);
    await see(/live from manager-[23]/);
    await page.getByRole("row", { name: /manager-1 unreachable/ }).waitFor();
    await page.getByRole("row", { name: /manager-[23] leader/ }).waitFor();
    await open(`services/${web}`, "web");
    await button("Scale").click();
    await page.getByLabel("Replicas").fill("2");
    await confirm("Scale", "Mode.Replicated.Replicas");
    await see("2 of 2 running");
  });

  test("without a quorum, a stack is still shown, and cannot be changed", async () => {
    const { swarm, managers, page, open, see, button } = stage();
    await open("stacks/shop", "shop");
    const isSecond = (await page.locator(".connection").innerText()).endsWith("manager-2");
    const other = managers[isSecond ? 2 : 1]!;
    swarm.freeze(other);
    onTestFinished(() => swarm.thaw(other));
    await see("This manager knows no leader.");
    await page.reload();
    await page.getByRole("row", { name: /^api \d of 1/ }).waitFor();
    await page.getByRole("row", { name: /^shop_key/ }).waitFor();
    await see("replicas 1 → 2");
    expect(await button("Roll back").isDisabled()).toBe(true);
  });

  test("a new join token for managers ends the access", async () => {
    const { swarm, see } = stage();
    const api = await swarm.api();
    await api.swarm.update((spec) => spec, { rotateManagerToken: true });
    await see("This page needs its link");
  });
};
