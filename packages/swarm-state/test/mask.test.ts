import { expect, test } from "vitest";
import { createMask, type NamedValue, namedVariables } from "../src/helpers/mask.ts";

const PASSWORD = 'p@ss/w"ørd 42!';
const masked = (text: string, value: string, kind: NamedValue["kind"] = "stored", name = "X") =>
  createMask([{ name, value, kind }], ["example.test/shop:release-12"])(text);

test.each([
  PASSWORD,
  encodeURIComponent(PASSWORD),
  encodeURIComponent(PASSWORD).toLowerCase().replace("!", "%21"),
  new URLSearchParams({ a: PASSWORD }).toString().slice(2),
  JSON.stringify(PASSWORD).slice(1, -1),
  JSON.stringify(PASSWORD).slice(1, -1).replace("ø", "\\u00f8").replace("/", "\\/"),
  Buffer.from(PASSWORD).toString("base64").replaceAll("=", ""),
])("a value is masked as %s", (form) => {
  expect(masked(`100% at \\a: ${form}, ${form}.`, PASSWORD)).toBe(
    "100% at \\a: [value of X], [value of X].",
  );
});

test("the password of a URL is masked in any variable, also decoded", () => {
  const mask = createMask(namedVariables(["DB=postgres://shop:a%2Fb%40c=d@db/shop"]));
  expect(mask("shop:a%2Fb%40c=d@db refuses a/b@c=d")).toBe(
    "shop:[value of DB]@db refuses [value of DB]",
  );
});

test("lines and settings of a file are masked on their own", () => {
  const file = '{\r\n  "user": "someone",\r\n  "password": "hunter2",\r\n}\r\nMIIEvQIBADANBg\r\n';
  expect(masked("{ someone hunter2 MIIEvQIBADANBg }", file, "secret")).toBe(
    "{ someone [value of X] [value of X] }",
  );
});

test("the start of a value is masked only where a text was cut off", () => {
  const long = "-".repeat(200);
  expect(masked("is abcdefg…", "abcdefgh-1234")).toBe("is [value of X]…");
  expect(masked(`${long}abcdefg`, "abcdefgh-1234")).toBe(`${long}[value of X]`);
  expect(masked("is abcdefg", "abcdefgh-1234")).toBe("is abcdefg");
});

test.each([
  ["1", "secret", "X"],
  ["true", "secret", "X"],
  ["password", "stored", "DB_PASSWORD"],
  ["production", "stored", "NODE_ENV"],
  ["10.4.12", "stored", "VERSION"],
  ["release-12", "stored", "TAG"],
  ["/run/secrets/db", "variable", "DB_PASSWORD_FILE"],
] as const)("the value %s stays", (value, kind, name) => {
  expect(masked(`a ${value} b`, value, kind, name)).toBe(`a ${value} b`);
});

test("a short password is masked only as a word", () => {
  expect(masked("swords, swordsman", "swords", "variable", "DB_PASSWORD")).toBe(
    "[value of DB_PASSWORD], swordsman",
  );
});
