import { expect, test } from "vitest";
import {
  bracesAsText,
  createExpander,
  defaultServiceSpec,
  defaultTaskSpec,
  taskHostname,
  withTemplates,
} from "../../src/index.ts";
import type { ContainerSpec, ServiceSpec } from "../../src/index.ts";
import { node, taskWith } from "./support.ts";

function specOf(container: Partial<ContainerSpec>, labels = {}): ServiceSpec {
  return defaultServiceSpec({
    name: "web",
    labels,
    task: defaultTaskSpec({ image: "web", ...container }),
  });
}

const listed = (spec: ServiceSpec, before?: ServiceSpec): unknown =>
  withTemplates(spec, before).task.container.templates;

test("a spec with only placeholders stays as earlier releases store it", () => {
  const env = ["A={{ .Task.Slot }}", 'B={{index .Service.Labels "a"}}', "{{", "C=}}"];
  const spec = specOf({ env, args: ["{{.Nothing}}"], labels: { a: "{{.Nothing}}" } });
  expect(withTemplates(spec)).toStrictEqual(spec);
});

test("all other templates are listed once", () => {
  const volume = { labels: { a: "{{5}}" }, driver: { name: "nfs", options: { b: "{{6}}" } } };
  const mounts = [
    { type: "volume", source: "{{3}}", target: "{{4}}", readOnly: false, volume },
  ] as const;
  const spec = specOf({ env: ["A={{2}}", "B={{2}}"], hostname: "{{1}}", mounts, templates: ["x"] });
  expect(listed(spec)).toEqual(["{{1}}", "{{2}}", "{{3}}", "{{4}}", "{{5}}", "{{6}}"]);
});

test("a stored text keeps its meaning until it changes", () => {
  const env = ["A={{.Name}}", "B={{1}}", "C={{2}}"];
  const before = specOf({ env, templates: ["{{2}}"] });
  expect(listed(specOf({ env: [...env, "D={{3}}"] }), before)).toEqual(["{{2}}", "{{3}}"]);
  expect(listed(specOf({ env: ["B={{1}}!"] }), before)).toEqual(["{{1}}!"]);
});

test.each([
  ["Hello {{name}}", "Hello {{name}}"],
  ["{{.Name}}", "{{.Name}}"],
  ['{"a":{{', '{"a":{{'],
  ["{{.Service.Name}} {{#each x}}", "web {{#each x}}"],
])("%s is no template, so only its placeholders are replaced", (text, expected) => {
  const mounts = [{ type: "bind", source: "/a", target: text, readOnly: false }] as const;
  for (const container of [{ env: [`A=${text}`] }, { hostname: text }, { mounts }]) {
    const spec = withTemplates(specOf(container));
    expect(spec).toStrictEqual(specOf(container));
    expect(bracesAsText(spec)).toHaveLength(1);
    expect(createExpander(taskWith(spec.task.container), node)(text)).toBe(expected);
  }
});

test("a label that a template needs cannot be removed", () => {
  const container = { hostname: "{{.Service.Labels.zone}}" };
  const before = withTemplates(specOf(container, { zone: "a" }));
  expect(() => listed(specOf(container), before)).toThrow('the service has no label "zone"');
});

test("the templates of a task share the limit of steps", () => {
  const text = "{{range 15000}}{{end}}";
  const expand = createExpander(taskWith({ templates: [text] }), node);
  expect(expand(text)).toBe("");
  expect(() => expand(text)).toThrow("templates may take 25000 steps");
  expect(() => listed(specOf({ env: [`A=${text}`, `B=${text}`] }))).toThrow("25000 steps");
});

test("a host name has fewer steps", () => {
  expect(() => listed(specOf({ hostname: "a{{range 500}}{{end}}" }))).toThrow("take 500 steps");
});

test.each([
  ["{{slice .Node.Hostname 1}}", "ost"],
  ["{{slice .Node.Hostname 9}}", ""],
])("the host name %s is %j", (hostname, expected) => {
  expect(taskHostname(taskWith({ hostname, templates: [hostname] }), node)).toBe(expected);
});
