import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { Cases } from "./stage.ts";

const PAGE_BYTES_MAX = 300_000;

/** The link, and pages without it. */
export const accessCases: Cases = (stage) => {
  test("the link shows all nodes and tasks in a small page, and the token is removed from the URL", async () => {
    const { page, open, column } = stage();
    await open("tasks", "Tasks");
    await expect.poll(() => page.locator(".column .tile.running").count()).toBe(4);
    expect(await page.getByRole("article").count()).toBe(4);
    await column("worker-1").getByText(/\d%/).first().waitFor();
    expect(page.url()).not.toContain("token");
    const bytes = await page.evaluate(
      "performance.getEntries().reduce((sum, each) => sum + (each.decodedBodySize ?? 0), 0)",
    );
    expect(bytes).toBeLessThan(PAGE_BYTES_MAX);
  });

  test("without the token, the page shows nothing of the swarm", async () => {
    const { page, browser } = stage();
    const stranger = await browser.newPage();
    onTestFinished(() => stranger.close());
    await stranger.goto(`${new URL(page.url()).origin}/#token=wrong`);
    await stranger.getByText("This page needs its link").waitFor();
    expect(await stranger.content()).not.toContain("worker-1");
  });

  test("a page of another origin can read and change nothing, even with the token", async () => {
    const { swarm, browser, web, managers } = stage();
    const site = createServer((_request, response) => response.end("another site")).listen(
      0,
      "127.0.0.1",
    );
    await once(site, "listening");
    const stranger = await browser.newPage();
    onTestFinished(async () => {
      await stranger.close();
      site.close();
    });
    await stranger.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/`);
    const [origin, token] = (await managers[0]!.client.swarm.dashboardLink()).split("/#token=") as [
      string,
      string,
    ];
    const { Version: version, Spec: spec } = await swarm.service(web);
    const headers = { Authorization: `Bearer ${token}` };
    const change = {
      method: "POST",
      headers,
      body: JSON.stringify({ ...spec, Labels: { changed: "yes" } }),
    };
    const attempt = (path: string, init: object) =>
      stranger.evaluate(
        `fetch("${origin}${path}", ${JSON.stringify(init)}).then((answer) => answer.type, () => "refused")`,
      );
    expect(await attempt(`/api/services/${web}`, { headers })).toBe("refused");
    expect(await attempt(`/api/services/${web}/update?version=${version.Index}`, change)).toBe(
      "refused",
    );
    await attempt(`/api/services/${web}/update?version=${version.Index}`, {
      ...change,
      mode: "no-cors",
    });
    expect((await swarm.service(web)).Spec).toEqual(spec);
  });
};
