import { defaultTaskSpec, type ServiceSpec } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { openControl, refused } from "../../support/control.ts";
import { serviceSpec } from "../../support/samples.ts";

function withEnv(...env: string[]): ServiceSpec {
  return serviceSpec("web", { task: defaultTaskSpec({ image: "nginx", env }) });
}

test("a text that is no template stays text, with a warning", async () => {
  const { api } = openControl();
  const spec = withEnv("A=secret{{json .}}", "B={{.Name}}", "C={{1}}");
  const { id, spec: stored } = await api.createService({ spec });
  expect(stored.task.container).toMatchObject({
    env: spec.task.container.env,
    templates: ["{{1}}"],
  });
  expect(await api.getServiceWarnings(id)).toEqual([
    "The double braces in a text of web stay text, because it is no valid template {{json .}}:" +
      ' function "json" is not defined. So do those of 1 more. To keep them without this warning, write {{"{{"}}.',
  ]);
});

test("a template that reads a missing label is refused at creation and in an update", async () => {
  const { api } = openControl();
  const spec = withEnv("A={{.Service.Labels.zone}}");
  const refusal = /^invalid-argument: ContainerSpec: .* no label "zone".* Nothing was changed\.$/;
  expect(await refused(api.createService({ spec }))).toMatch(refusal);
  const { id, version } = await api.createService({ spec: withEnv("A={{1}}") });
  expect(await api.getServiceWarnings(id)).toEqual([]);
  expect(await refused(api.updateService({ id, version, spec }))).toMatch(refusal);
});

test("texts of an earlier release stay texts in a scale, an update and a rollback", async () => {
  const { api, store } = openControl();
  const earlier = withEnv("A={{json .}}", "B={{1}}");
  const created = await api.createService({ spec: withEnv() });
  await store.update((tx) => tx.update({ ...created, spec: earlier }));
  const update = async (spec: ServiceSpec, rollback = false): Promise<unknown> => {
    const { id, version } = (await api.getService(created.id)).service;
    const updated = await api.updateService({ id, version, spec, rollback });
    return [updated.specVersion, updated.spec.task.container.templates];
  };
  const scaled = { ...earlier, mode: { type: "replicated", replicas: 7 } } as const;
  expect(await update(scaled)).toEqual([1, undefined]);
  expect(await update(withEnv("C={{2}}"))).toEqual([2, ["{{2}}"]]);
  expect(await update(withEnv("C={{2}}"))).toEqual([2, ["{{2}}"]]);
  expect(await update(earlier, true)).toEqual([3, undefined]);
});

test.each(["createSecret", "createConfig"] as const)(
  "%s refuses a wrong template",
  async (call) => {
    const { api } = openControl();
    const spec = { name: "a", labels: {}, data: btoa("a\n{{if 1}}") };
    expect(await refused(api[call]({ spec: { ...spec, templating: "golang" } }))).toMatch(
      /^invalid-argument: the template of \w+ a: line 2: \{\{if\}\} has no \{\{end\}\}\. Nothing/,
    );
    await expect(api[call]({ spec })).resolves.toBeDefined();
  },
);
