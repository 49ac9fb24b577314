import { join } from "node:path";
import { startCommand, swarmNodeProgram } from "@waggle/local-swarm/testing";
import type { Page } from "@waggle/local-swarm/testing/browser";
import { expect, onTestFinished, test } from "vitest";
import { type Cases, collectFaults, shellSpec, type Stage, toolsOf } from "./stage.ts";

/** Adds a user, and opens the link that `swarm-node dashboard` prints with the user's context. */
async function signIn({ swarm, browser, faults }: Stage, name: string, role: "read" | "deploy") {
  const { Invitation } = await (
    await swarm.api()
  ).users.create({ Name: name, Role: role, Stacks: role === "deploy" ? ["shop"] : [] });
  const folder = join(swarm.directory, name);
  const env = { XDG_CONFIG_HOME: folder, XDG_CACHE_HOME: folder };
  const [command, ...program] = swarmNodeProgram();
  const run = (...args: string[]) => startCommand(command, [...program, ...args], { env }).result;
  expect(await run("context", "add", name, Invitation)).toMatchObject({ code: 0 });
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  onTestFinished(() => page.close());
  page.setDefaultTimeout(40_000);
  collectFaults(page, faults);
  page.on("response", (response) => {
    if (response.status() === 403) faults.push(`refused: ${response.url()}`);
  });
  await page.goto((await run("dashboard")).stdout.trim());
  expect(page.url()).toMatch(/^https:/);
  await page.getByText(`${name} · ${role}`).waitFor();
  return { page, ...toolsOf(page) };
}

/** The buttons and tabs of a page. */
function offers(page: Page): Promise<string[]> {
  return page.locator("main :is(button, .tabs a)").allInnerTexts();
}

/** Users on other machines. They need the stack of the earlier cases. */
export const userCases: Cases = (stage) => {
  test("the role deploy changes only its stack, with its name, until it loses the role", async () => {
    const { swarm, web } = stage();
    const api = await swarm.api();
    // This role may change only containers.
    await api.services.create({
      ...shellSpec("shop_cache", 0, "", { ContainerSpec: { Image: "cache" } }),
      Labels: { "com.docker.stack.namespace": "shop" },
    });
    const { page, open, button, confirm, see } = await signIn(stage(), "dora", "deploy");
    await open("services", "Services");
    await page.getByRole("link", { name: "cache" }).first().waitFor();
    expect(await page.locator(`a[href*="${web}"]`).count()).toBe(0);
    await open("stacks/shop", "shop");
    expect(await offers(page)).toEqual(expect.arrayContaining(["Roll back", "Logs"]));
    await page.getByRole("link", { name: "cache" }).click();
    await button("Scale").click();
    await page.getByLabel("Replicas").fill("1");
    await confirm("Scale", "Mode.Replicated.Replicas");
    await open("", "Stacks");
    await see("shop_cache was scaled to 1 by dora");
    await api.services.remove("shop_cache");
    await open("stacks/shop", "shop");
    await api.users.update("dora", { Role: "read", Stacks: [] });
    await see("dora · read");
    expect(await offers(page)).toEqual([]);
  });

  test("the role read is offered no action and no output, until the user is removed", async () => {
    const { swarm, web, worker } = stage();
    const { page, open, see } = await signIn(stage(), "rita", "read");
    await open("stacks/shop", "shop");
    await page.getByRole("row", { name: /^backup succeeded/ }).waitFor();
    await see("replicas 1 → 2");
    expect(await offers(page)).toEqual([]);
    await open("stacks/shop/logs", "shop");
    await page.getByRole("row", { name: /^shop.localhost .* port 3000 \d/ }).waitFor();
    await open(`services/${web}/logs`, "web");
    await page.getByRole("link", { name: "web.1" }).first().waitFor();
    expect(await offers(page)).toEqual(["Tasks", "Spec"]);
    await open(`nodes/${await swarm.nodeIdOf(worker)}`, "worker-1");
    await see("Platform");
    expect(await offers(page)).toEqual([]);
    // The port closes with the last user.
    for (const name of ["dora", "rita"]) await (await swarm.api()).users.remove(name);
    await see("This page needs its link");
  });
};
