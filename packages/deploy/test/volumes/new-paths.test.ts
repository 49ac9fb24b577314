import type { Client, StackPlanJson } from "@waggle/client";
import { loadProject } from "@waggle/compose";
import { expect, test } from "vitest";
import { createDeployment } from "../../src/deployment.ts";
import type { DeployEvent } from "../../src/events.ts";
import { chooseNewPaths } from "../../src/volumes/new-paths.ts";
import { folderWith } from "../shipping.ts";

test("nodes create no path that the file requires, or at which this machine has files", async () => {
  const here = await folderWith({ "full/rows": "a", "kept/.gitkeep": "", file: "" });
  const mount = {
    type: "bind",
    source: `${here}/required/`,
    target: "/a",
    bind: { create_host_path: false },
  };
  const text = JSON.stringify({ name: "shop", services: { db: { image: "a", volumes: [mount] } } });
  const project = await loadProject({ directory: await folderWith({ "compose.yaml": text }) });
  const events: DeployEvent[] = [];
  const deployment = createDeployment({} as Client, "shop", {
    onEvent: (event) => events.push(event),
  });
  const NewPaths = ["missing", "kept", "required", "full", "file"].map((name) => `${here}/${name}`);
  const plan = { NewPaths, Data: [{ Name: NewPaths[0] }] } as unknown as StackPlanJson;
  const { created, hazards } = await chooseNewPaths(deployment, project, plan);
  expect(created).toEqual(NewPaths.slice(0, 2));
  expect(events).toMatchObject([{ type: "notice", subject: NewPaths[1] }]);
  expect(hazards).toEqual(
    NewPaths.slice(2).map((path) => ({
      Code: "missing-path",
      Message: expect.stringContaining(path) as string,
    })),
  );
});
