import { expect, test } from "vitest";
import { checkFileTemplate, expandFileTemplate } from "../../src/index.ts";
import { node, taskWith } from "./support.ts";

test("a file reads expanded variables and other files, and keeps all bytes", () => {
  const task = taskWith({ env: ["AB=no", "A=é{{1}}", "C"], templates: ["é{{1}}"] });
  const source = '\xff{{env "A"}}{{env "C"}}{{env "D"}} {{print "key-" .Task.Slot | secret}}';
  const contentOf = (kind: string, target: string): string => `${kind} ${target}\x80`;
  expect(expandFileTemplate(source, { task, node, contentOf })).toBe(
    "\xff\xc3\xa91 secret key-3\x80",
  );
});

test.each([
  '{{secret "a"}}{{config "b"}}{{env "C"}}',
  "{{.Service.Labels.zone}}",
  '{{slice (secret "a") 0 8}}',
  `${"x".repeat(600)}{{.Task.Slot}}`.repeat(1_660),
])("a new file may depend on its task, and be large: %#", (source) => {
  expect(() => checkFileTemplate(source)).not.toThrow();
});

test.each(["{{.Nothing}}", "{{if .Task}}", '{{upper (env "A")}}', "{{range 99999}}{{end}}"])(
  "a new file that no task can use is refused: %s",
  (source) =>
    expect(() => checkFileTemplate(source)).toThrow(
      expect.objectContaining({ name: "TemplateError" }),
    ),
);
