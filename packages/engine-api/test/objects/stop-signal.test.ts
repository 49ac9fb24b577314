import { expect, onTestFinished, test } from "vitest";
import { defaultServiceSpec, defaultTaskSpec } from "@waggle/swarm-state";
import { EXPLICIT_SIGTERM } from "@waggle/swarm-state/internal";
import { openEngine } from "../support/engine.ts";

test.each([
  { stored: "", after: EXPLICIT_SIGTERM, specVersion: 2 },
  { stored: EXPLICIT_SIGTERM, after: EXPLICIT_SIGTERM, specVersion: 1 },
  { stored: "SIGTERM", after: "SIGTERM", specVersion: 1 },
])("a client's SIGTERM makes $after of $stored", async ({ stored, after, specVersion }) => {
  const engine = await openEngine();
  onTestFinished(() => engine.close());
  const { control } = engine.swarm;
  const task = defaultTaskSpec({ image: "nginx", stopSignal: stored });
  const { id, version } = await control.createService({
    spec: defaultServiceSpec({ name: "web", task }),
  });
  const TaskTemplate = { ContainerSpec: { Image: "nginx", StopSignal: "SIGTERM" } };
  const body = { Name: "web", TaskTemplate };
  await engine.call("POST", `/services/web/update?version=${version}`, { body });
  expect((await control.getService(id)).service).toMatchObject({
    specVersion,
    spec: { task: { container: { stopSignal: after } } },
  });
  await engine.call("POST", "/services/create", { body: { ...body, Name: "new" } });
  const created = engine.swarm.store.view().byName("service", "new");
  expect(created!.spec.task.container.stopSignal).toBe(EXPLICIT_SIGTERM);
  expect((await engine.call("GET", "/services/web")).json).toMatchObject({
    Spec: { TaskTemplate },
  });
});
