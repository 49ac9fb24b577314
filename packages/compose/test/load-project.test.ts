import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { formatNotice, loadProject } from "../src/index.ts";
import { FILE_BYTES_MAX } from "../src/limits.ts";
import { FOLDER, load, refusalOf, service } from "./memory.ts";

const times = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => line(index)).join("\n");

describe("files as people save them", () => {
  const files = {
    "compose.yaml": service("user: $A", "env_file: .env", "hostname: |", "  é", "  b"),
    ".env": 'A=é\nB="a\nb"\n',
  };
  const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");

  test.each<[string, (text: string) => string | Uint8Array]>([
    ["a byte order mark", (text) => `\uFEFF${text}`],
    ["CRLF", (text) => text.replaceAll("\n", "\r\n")],
    ["CR", (text) => text.replaceAll("\n", "\r")],
    ["UTF-16", (text) => utf16(`\uFEFF${text}`)],
    ["UTF-16 without a mark", utf16],
    ["UTF-16 with the high byte first", (text) => utf16(`\uFEFF${text}`).swap16()],
    ["tabs after colons", (text) => text.replaceAll(": ", ":\t")],
  ])("%s makes no difference", async (_name, save) => {
    const saved = Object.fromEntries(
      Object.entries(files).map(([name, text]) => [name, save(text)]),
    );
    expect((await load(saved)).model).toEqual((await load(files)).model);
  });

  test("another encoding is refused with its line", async () => {
    const error = await refusalOf({ "compose.yaml": Buffer.from(service("user: é"), "latin1") });
    expect(error).toMatchObject({
      code: "unreadable",
      place: { file: `${FOLDER}/compose.yaml`, line: 4 },
    });
  });

  test("in .env, only a comment may have another encoding", async () => {
    const dotEnv = Buffer.from("# é\nA=é\n", "latin1");
    const { place } = await refusalOf({ "compose.yaml": service(), ".env": dotEnv });
    expect(place).toEqual({ file: `${FOLDER}/.env`, line: 2 });
  });

  test("spaces from a web page are named", async () => {
    const { message } = await refusalOf(service().replaceAll("  ", "\u00A0 "));
    expect(message).toContain("2: this line has a special space");
  });
});

describe("limits", () => {
  test.each<[string, Parameters<typeof load>[0]]>([
    ["a large file", "#".repeat(FILE_BYTES_MAX + 1)],
    ["deep brackets", `x-a: ${"[".repeat(100_000)}`],
    ["deep aliases", `x-0: &a0 a\n${times(200, (n) => `x-${n + 1}: &a${n + 1} [*a${n}]`)}`],
    [
      "aliases that multiply",
      `x-0: &a0 a\n${times(40, (n) => `x-${n + 1}: &a${n + 1} [*a${n}, *a${n}]`)}`,
    ],
    ["many aliases of a long text", `x-a: &a ${"a".repeat(100_000)}\nx-b: [${"*a,".repeat(1000)}]`],
    [
      "variables that multiply",
      { "compose.yaml": service(), ".env": `A=a\n${"A=$A$A\n".repeat(40)}` },
    ],
    ["deep references", service(`user: ${"${A:-".repeat(1000)}${"}".repeat(1000)}`)],
    ["a long chain of extends", `services:\n${times(200, (n) => `  s${n}: {extends: s${n + 1}}`)}`],
    [
      "includes that multiply",
      Object.fromEntries([
        ["compose.yaml", "include: [f0]"],
        ["f40", service()],
        ...Array.from(
          { length: 40 },
          (_, n) => [`f${n}`, `include: [f${n + 1}, f${n + 1}]`] as const,
        ),
      ]),
    ],
    ["wide ranges of ports", service(`ports: [${"1-65535,".repeat(100)}]`)],
  ])("refuses %s", async (_name, files) => {
    expect((await refusalOf(files)).code).toBe("limit");
  });

  test("500 services may share an anchor, and depend on each other in a chain", async () => {
    const shared = `x-a: &a\n  image: i\n  environment:\n${times(20, (n) => `    V${n}: a`)}`;
    const { model } = await load(
      `${shared}\nservices:\n  s500: *a\n${times(500, (n) => `  s${n}: {<<: *a, depends_on: [s${n + 1}]}`)}`,
    );
    expect(Object.keys(model.services)).toHaveLength(501);
  });
});

test("notices name what is ignored or changed, and no value", async () => {
  const { notices } = await load(
    `${service("user: $A$A", "tty: yes", "command: a && b", "environment: {PIN: 0123}", "volumes: [/a:/a:r]", "hostname: !secret")}version: "3"`,
  );
  expect(
    notices.map((notice) => formatNotice(notice).replace(`${FOLDER}/compose.yaml:`, "")).sort(),
  ).toEqual([
    "4: the variable A is not set, so it is empty.",
    '5: "yes" is no boolean in YAML 1.2. Write true.',
    "6: services.a.command gets no shell, so all from \"&\" on is dropped. To keep it, write sh -c '…'.",
    "7: services.a.environment.PIN is read as a number, which changes its text. Put it in quotes.",
    '8: services.a.volumes[0] has the unknown option "r". Correct it, or remove it.',
    '9: a word that starts with "!" is a tag of YAML, and is dropped. If it is part of the value, put the value in quotes.',
  ]);
});

test("x-standby of a volume that no service mounts gets a notice", async () => {
  const { notices } = await load(`${service()}volumes: { data: { x-standby: 5m }, other: }`);
  expect(notices.map(({ message }) => message)).toEqual([
    "volumes.data.x-standby: has no effect: no service mounts the volume.",
  ]);
});

test("locate names the file and line that a value comes from", async () => {
  const project = await load({
    "compose.yaml": service("ports:", "- 1-2", "- 3"),
    "compose.override.yaml": service("ports: [4]"),
  });
  const places = [
    ["ports", 1, "target"],
    ["ports", 2],
    ["ports", 3],
    ["networks", "default"],
  ].map((path) => project.locate(["services", "a", ...path]));
  expect(places).toEqual([
    { file: `${FOLDER}/compose.yaml`, line: 5 },
    { file: `${FOLDER}/compose.yaml`, line: 6 },
    { file: `${FOLDER}/compose.override.yaml`, line: 4 },
    { file: `${FOLDER}/compose.yaml`, line: 2 },
  ]);
});

test("the model has plain dollars and all x- keys", async () => {
  const { model } = await load(service("user: $$a", "x-a: {b: [1]}", "deploy: {x-c: true}"));
  expect(model.services["a"]).toMatchObject({
    user: "$a",
    "x-a": { b: [1] },
    deploy: { "x-c": true },
  });
});

test("env has the variable of an included secret", async () => {
  const { env } = await load({
    "compose.yaml": "include: [sub/a.yaml]",
    "sub/a.yaml": "secrets: {s: {environment: A}}",
    "sub/.env": "A=1\nB=2",
  });
  expect([env["A"], env["B"]]).toEqual(["1", undefined]);
});

test("does what is written where Compose has a known fault", async () => {
  const files = {
    "compose.yaml": service("environment: [A=1]", "labels: {x-a: b}", "env_file: e"),
    "compose.override.yaml": service("environment: {A: !reset }"),
    e: "LAST",
  };
  const { environment, labels } = (await load(files, { env: { LAST: "1" } })).model.services["a"]!;
  expect([environment, labels]).toEqual([{ LAST: "1" }, { "x-a": "b" }]);
});

test("a file from elsewhere is not fetched", async () => {
  expect((await refusalOf("include: ['oci://example.test/a']")).message).toContain(
    "is not on this machine",
  );
});

test("reads the files of this machine, where .env may be a folder", async () => {
  const directory = await mkdtemp(join(tmpdir(), "compose-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await mkdir(join(directory, ".env"));
  await writeFile(join(directory, "compose.yaml"), service());
  expect((await loadProject({ directory })).model.services).toHaveProperty("a");
  await expect(loadProject({ directory, files: [".env"] })).rejects.toThrow(
    "is a folder, not a file",
  );
});
