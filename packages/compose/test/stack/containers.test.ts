import { expect, test } from "vitest";
import { translate, web } from "./support.ts";

test("a service gives up its name in one network", async () => {
  const { service } = await translate(
    web(
      "networks: { own: , shared: { use_service_name_alias: false, aliases: [shop] } }",
      "networks: { own: , shared: }",
    ),
  );
  expect(service("web").TaskTemplate.Networks?.map(({ Aliases }) => Aliases)).toEqual([
    ["web"],
    ["shop"],
  ]);
});

test("a step has its own entry point and files of variables, and may repeat its service", async () => {
  const { stack } = await translate(
    web(
      "environment: { A: service }, init: true, pre_start: [{ entrypoint: sh -c, env_file: values, environment: { C: step }, init: true, networks: [default] }]",
    ),
    { values: "A=file\nB=file\nC=file" },
  );
  expect(stack.Services[0]?.PreStart?.[0]?.ContainerSpec).toMatchObject({
    Command: ["sh", "-c"],
    Env: ["A=service", "B=file", "C=step"],
    Init: true,
  });
});

test.for([
  "umask: 0022",
  'umask: "0o22"',
  "umask: null",

  "mem_limit: 1e9",
])("accepts %s", async (keys) => {
  expect((await translate(web(keys))).stack.Services).toHaveLength(1);
});

test.for([
  ['umask: "0077"', "services.web.umask: not supported"],
  ["umask: 0", "services.web.umask: not supported"],
  ["umask: rwx", "services.web.umask must be a whole number"],
  ["mem_limit: 1.5", "must be a whole number of bytes, or have a unit, such as 1.5g"],
  ["pre_start: [{ volumes: [/a:/a] }]", "services.web.pre_start.volumes: not supported in a step"],
  ["read_only: true, pre_start: [{ read_only: false }]", "pre_start.read_only: not supported in a"],
  ["command: migrate && serve", '2: services.web.command gets no shell, so all from "&" on'],
  ['volumes: ["/a:/a:readonly"]', 'has the unknown option "readonly"'],
  ["environment: { PASSWORD: !secret }", "is a tag of YAML"],
] as const)("refuses %s", async ([keys, message]) => {
  await expect(translate(web(keys))).rejects.toThrow(message);
});

test("text that is dropped from a service of an inactive profile stops nothing", async () => {
  const { stack } = await translate(
    web("", "  tool: { image: box, profiles: [x], command: a && b }"),
  );
  expect(stack.Services).toHaveLength(1);
});
