import { expect, test } from "vitest";
import type { Mount } from "@waggle/swarm-state";
import { EngineDisks } from "../../src/docker/engine-disks.ts";
import { EngineClient } from "../../src/docker/engine/client.ts";
import { setupDisks } from "../support/disks.ts";
import { createFakeEngine, refuse, reply } from "../support/fake-engine.ts";
import { never } from "../support/processes.ts";
import { testTask } from "../support/tasks.ts";

const FOLDER = "docker/volumes/rows/_data";
const node = { hostname: "host1", os: "linux", architecture: "x86_64" };

/** A node that has seen the volume `rows`, with a disk at `mountPoint`. */
async function usedVolume(mountPoint: string, optionsOf: (disk: string) => object = () => ({})) {
  const machine = await setupDisks();
  const fake = await createFakeEngine();
  fake.info["DockerRootDir"] = machine.at("docker");
  const Options = optionsOf(machine.at(mountPoint));
  const volume = { Name: "rows", Driver: "local", Mountpoint: machine.at(FOLDER), Options };
  fake.routes.set("GET /volumes/rows", (_call, response) => reply(response, 200, volume));
  const engine = new EngineClient(fake.socketPath, machine.clock);
  const disks = new EngineDisks({
    engine,
    watch: { info: () => undefined },
    node,
    known: machine.start(),
  });
  const missingDiskOf = (mount: Partial<Mount> = {}) => {
    const mounts = [
      { type: "volume", source: "rows", target: "/data", readOnly: false, ...mount } as const,
    ];
    return disks.missingDiskOf(testTask({}, { mounts }), never);
  };
  await machine.mount(mountPoint);
  await machine.fill(FOLDER);
  expect(await missingDiskOf()).toBeUndefined();
  const hideVolume = (name = "rows"): void =>
    void fake.routes.set(`GET /volumes/${name}`, (_call, response) =>
      refuse(response, 404, "no such volume"),
    );
  return { ...machine, disks, missingDiskOf, hideVolume };
}

test.for([FOLDER, "docker/volumes", "docker"])(
  "without the disk at %s, no task and no copy gets the volume",
  async (mountPoint) => {
    const { disks, missingDiskOf, unmount } = await usedVolume(mountPoint);
    await unmount(mountPoint);
    expect(await missingDiskOf()).toMatch("is not mounted");
    expect(await disks.isMissing("rows")).toBe(true);
    await expect(disks.requireDiskOf("rows")).rejects.toMatchObject({ code: "failed" });
  },
);

test("an Engine that has started without its disk creates no volume, and must start again", async () => {
  const { fill, hideVolume, missingDiskOf, mount, unmount } = await usedVolume("docker");
  await unmount("docker");
  hideVolume();
  hideVolume("new");
  expect(await missingDiskOf({ source: "new" })).toMatch("is not mounted");
  await mount("docker");
  await fill(FOLDER);
  expect(await missingDiskOf()).toMatch("Restart the Engine");
});

test("a volume that binds a folder needs the disk of that folder, as a reader of the folder does", async () => {
  const { at, missingDiskOf, unmount } = await usedVolume("disk", (device) => ({
    type: "none",
    o: "bind",
    device,
  }));
  await unmount("disk");
  expect(await missingDiskOf()).toMatch("is not mounted");
  expect(await missingDiskOf({ type: "bind", source: at("disk"), readOnly: true })).toMatch(
    "is not mounted",
  );
});

test("a volume that the Engine mounts itself does not wait", async () => {
  const { missingDiskOf, unmount } = await usedVolume(FOLDER, () => ({ type: "nfs" }));
  await unmount(FOLDER);
  expect(await missingDiskOf()).toBeUndefined();
});

test("a deleted volume does not wait for the disk that it had", async () => {
  const { hideVolume, missingDiskOf, unmount } = await usedVolume(FOLDER);
  await unmount(FOLDER);
  hideVolume();
  expect(await missingDiskOf()).toBeUndefined();
});
