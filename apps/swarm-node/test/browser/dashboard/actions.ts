import type { TestSwarm } from "@waggle/local-swarm/testing";
import { expect, test } from "vitest";
import { type Cases, MARKUP } from "./stage.ts";

async function environmentOf(swarm: TestSwarm, serviceId: string): Promise<unknown> {
  return (await swarm.service(serviceId)).Spec.TaskTemplate.ContainerSpec.Env;
}

/** Changes of services and nodes. */
export const actionCases: Cases = (stage) => {
  test("scaling works with the keyboard, has a preview, and can be undone", async () => {
    const { swarm, page, web, open, button, dialog, see, confirm } = stage();
    await open("tasks", "Tasks");
    await page.keyboard.press("/");
    await page.keyboard.type("web\n");
    await page
      .getByRole("heading", { level: 1, name: "web" })
      .and(page.locator(":focus"))
      .waitFor();
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    await see("Nothing would change.");
    await page.keyboard.press("ArrowUp");
    await dialog()
      .getByRole("row", { name: /web\.5 starts/ })
      .waitFor();
    expect(await swarm.tasks(web)).toHaveLength(4);
    await page.keyboard.press("Enter");
    await see("5 of 5 running");
    await button("Undo").click();
    await confirm("Scale", "stops");
    await see("4 of 4 running");
  });

  test("an action is refused if the spec changed after its preview", async () => {
    const { swarm, web, open, button, dialog, see, confirm } = stage();
    await open(`services/${web}`, "web");
    await button("Restart").click();
    await see("A restart cannot be undone.");
    await swarm.updateService(web, (spec) => ({ ...spec, Labels: { team: "a" } }));
    const before = await swarm.running(web, 4);
    await dialog().getByRole("button", { name: "Restart" }).click();
    await see("The spec was changed after the preview.");
    await confirm("Restart", "stops");
    await expect
      .poll(async () =>
        (await swarm.running(web, 4)).filter(({ ID }) => before.some((old) => old.ID === ID)),
      )
      .toEqual([]);
    expect((await swarm.service(web)).Spec.Labels).toEqual({ team: "a" });
  });

  test("an update shows its progress, and a rollback, its undo and an earlier version restore the spec", async () => {
    const { swarm, page, web, open, button, see, confirm } = stage();
    await open(`services/${web}`, "web");
    await swarm.updateService(web, (spec) => ({
      ...spec,
      UpdateConfig: { Parallelism: 1, Delay: 600e9 },
      TaskTemplate: {
        ...spec.TaskTemplate,
        ContainerSpec: { ...spec.TaskTemplate.ContainerSpec, Env: ["WORD=new"] },
      },
    }));
    await see("1 of 4 tasks are up to date");
    await button("Roll back").click();
    await confirm("Roll back", "WORD=new");
    expect(await environmentOf(swarm, web)).toEqual([`WORD=${MARKUP}`]);
    await button("Undo").click();
    await confirm("Restore", "WORD=new");
    expect(await environmentOf(swarm, web)).toEqual(["WORD=new"]);
    await page.getByRole("link", { name: "Versions" }).click();
    await button("Go back to version 1").click();
    await confirm("Go back", MARKUP);
    expect(await environmentOf(swarm, web)).toEqual([`WORD=${MARKUP}`]);
    await swarm.updateService(web, (spec) => ({
      ...spec,
      UpdateConfig: { Parallelism: 0, Monitor: 1e8 },
    }));
    await expect
      .poll(async () => (await swarm.service(web)).UpdateStatus?.State ?? "completed")
      .toBe("completed");
  });

  test("a drain has a preview, and its undo activates the node", async () => {
    const { swarm, worker, open, button, dialog, confirm, createService } = stage();
    const pinned = await createService("pinned", 1, "exec sleep 1000", {
      Placement: { Constraints: ["node.role==worker"] },
    });
    await swarm.running(pinned, 1);
    await open(`nodes/${await swarm.nodeIdOf(worker)}`, "worker-1");
    await button("Drain").click();
    await dialog().getByRole("row", { name: "pinned.1 would not fit" }).waitFor();
    await confirm("Drain", "stops");
    await button("Activate").waitFor();
    await button("Undo").click();
    await confirm("Activate", "Running tasks do not move");
    await swarm.running(pinned, 1);
    await (await swarm.api()).services.remove(pinned);
    await button("Close").click();
  });
};
