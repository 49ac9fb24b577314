import axe from "axe-core";
import { expect, test } from "vitest";
import type { Cases } from "./stage.ts";

/**
 * All rules of axe run. Without `resultTypes`, it also describes each element that passes, which is
 * slow.
 */
const VIOLATIONS = `axe
  .run({ preload: false, resultTypes: ["violations"] })
  .then(({ violations }) => violations.map(({ id, nodes }) => id + ": " + nodes[0].html))`;

/** Tables and menus that are cut, rows that are too high, and texts in toolbars that wrap. */
const MISFITS = `[
  ...[...document.querySelectorAll(".table, nav")].filter((each) => each.scrollWidth > each.clientWidth),
  ...[...document.querySelectorAll("tr")].filter((each) => each.offsetHeight > 130),
  ...[...document.querySelectorAll(".toolbar > span")].filter((each) => each.offsetHeight > 30),
].map((each) => each.innerText)`;

/** The keyboard, screen readers and phones. They need the stack of the earlier cases. */
export const layoutCases: Cases = (stage) => {
  test("a new page takes the focus before it is drawn, so typing is not interrupted", async () => {
    const { page } = stage();
    const focused = await page.evaluate(`new Promise((resolve) => {
    new MutationObserver(() => {
      if (document.querySelector("h1").textContent === "Nodes") resolve(document.activeElement.outerHTML);
    }).observe(document.body, { childList: true, subtree: true });
    location.hash = "#/nodes";
  })`);
    expect(focused).toMatch(/^<h1.*Nodes/);
  });

  test("the search box keeps the focus when the shown service is removed", async () => {
    const { swarm, page, open, createService } = stage();
    const removed = await createService("removed", 0, "true");
    await open(`services/${removed}`, "removed");
    await page.keyboard.press("/");
    await page.keyboard.type("we");
    await (await swarm.api()).services.remove(removed);
    await expect.poll(() => page.title()).toContain("No such service");
    expect(await page.evaluate("document.activeElement.tagName")).toBe("INPUT");
    await page.keyboard.type("b\n");
    await page.getByRole("heading", { level: 1, name: "web" }).waitFor();
  });

  test("all pages pass the checks for accessibility, in dark and light, and fit a phone", async () => {
    const { swarm, page, web, open } = stage();
    await page.evaluate(axe.source);
    const [task] = await swarm.running(web, 4);
    const pages = [
      ["", "Stacks", ".card"],
      ["stacks/shop", "shop", ".revisions li"],
      ["stacks/shop/logs", "shop", ".source"],
      ["tasks", "Tasks", ".tile"],
      ["services", "Services", "td"],
      ["nodes", "Nodes", "td"],
      ["risks", "Risks", ".facts"],
      [`services/${web}`, "web", "td"],
      [`services/${web}/logs`, "web", ".source"],
      [`tasks/${task!.ID}`, "web.1", ".facts"],
      ["nodes/managers", "Nodes", "canvas"],
      ["nodes/gossip", "Nodes", ".stats"],
    ] as const;
    for (const [colorScheme, width] of [
      ["dark", 360],
      ["light", 1280],
    ] as const) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 720 });
      for (const [path, heading, content] of pages) {
        await open(path, heading);
        await page.locator(content).first().waitFor();
        if (path === `services/${web}/logs`) await page.getByLabel("Search the log").fill("> 10");
        expect(await page.evaluate(VIOLATIONS), path).toEqual([]);
        expect(await page.evaluate("document.documentElement.scrollWidth"), path).toBe(width);
        expect(await page.evaluate(MISFITS), path).toEqual([]);
      }
    }
  });
};
