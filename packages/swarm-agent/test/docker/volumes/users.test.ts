import { expect, test } from "vitest";
import { EngineClient } from "../../../src/docker/engine/client.ts";
import { TASK_LABEL } from "../../../src/docker/labels.ts";
import { listRemovableContainers } from "../../../src/docker/volumes/engine-calls.ts";
import { createManualClock } from "../../support/clock.ts";
import { createFakeEngine, reply } from "../../support/fake-engine.ts";

/** The Engine lists the only container of the volume as running. */
async function usersIf(State: object, Labels: object = { [TASK_LABEL]: "task1" }) {
  const { routes, socketPath } = await createFakeEngine();
  const listed = [{ Id: "abc", State: "running", Labels }];
  routes.set("GET /containers/json", (_call, response) => reply(response, 200, listed));
  routes.set("GET /containers/abc/json", (_call, response) => reply(response, 200, { State }));
  return listRemovableContainers(new EngineClient(socketPath, createManualClock(0)), "data");
}

test("a task that has just ended does not hold its volume, although the Engine's list lags", async () => {
  expect(await usersIf({ Status: "exited" })).toEqual(["abc"]);
});

test("a task that runs or is paused holds its volume, and so does any other container", async () => {
  await expect(usersIf({ Status: "running", Running: true })).rejects.toThrow("Remove it first");
  await expect(usersIf({ Status: "paused", Running: true })).rejects.toThrow("Remove it first");
  await expect(usersIf({ Status: "exited" }, {})).rejects.toThrow("Remove it first");
});
