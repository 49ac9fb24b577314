import type { ContainerSpec, Mount, Task } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { hostConfigOf } from "../../../src/docker/container/host-config.ts";
import { findRelabels } from "../../../src/docker/container/selinux.ts";
import { testTask } from "../../support/tasks.ts";

const HERE = import.meta.dirname;
const MISSING = `${HERE}/missing`;

async function configOf(
  source: string,
  option: string,
  more: Partial<ContainerSpec> = {},
  changes: Partial<Task> = {},
) {
  const mounts: Mount[] = [{ type: "bind", source, target: "/a", readOnly: false }];
  const labels = { "waggle.relabel./a": option };
  const task = testTask(changes, { image: "web", mounts, labels, ...more });
  const node = { hostname: "host1", os: "linux", architecture: "x64" };
  const plan = { task, node, networks: [], files: [], apiMinor: 41 };
  return hostConfigOf({ ...plan, relabels: await findRelabels(task) }, (text) => text) as {
    SecurityOpt: string[];
  };
}

test("a bundle is labelled for all containers", async () => {
  const mounts: Mount[] = [{ type: "bundle", source: "sha256:1", target: "/a", readOnly: true }];
  expect([...(await findRelabels(testTask({}, { image: "web", mounts })))]).toEqual([["/a", "z"]]);
});

test("a path of the node is labelled only on request", async () => {
  expect(await configOf(HERE, "z")).toMatchObject({
    Binds: [`${HERE}:/a:rw,z`],
    Mounts: [],
    SecurityOpt: [],
  });
  expect(await configOf(HERE, "shared")).toMatchObject({ Binds: [], Mounts: [{ Source: HERE }] });
});

test("a missing path is not created for its label, unless it is new", async () => {
  expect(await configOf(MISSING, "Z")).toMatchObject({ Binds: [], Mounts: [{ Source: MISSING }] });
  expect(await configOf(MISSING, "Z", {}, { newPaths: [MISSING] })).toMatchObject({
    Binds: [`${MISSING}:/a:rw,Z`],
  });
});

test("only tasks with the same private path share a level", async () => {
  const optionsOf = async (path: string, more?: Partial<ContainerSpec>) =>
    (await configOf(path, "Z", more, { newPaths: [path] })).SecurityOpt;
  const first = await optionsOf("/srv/a");
  expect(first.join()).toMatch(/^label=level:s0:c\d+,c\d+$/);
  expect(await optionsOf("/srv/a", { image: "web:2" })).toEqual(first);
  expect(await optionsOf("/srv/b")).not.toEqual(first);
  expect(await optionsOf("/srv/a", { privileged: true })).toEqual([]);
  const seLinux = { disable: false, user: "", role: "", type: "", level: "s0:c1" };
  expect(await optionsOf("/srv/a", { privileges: { seLinux } })).toEqual(["label=level:s0:c1"]);
});
