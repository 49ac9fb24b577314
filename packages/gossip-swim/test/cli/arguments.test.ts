import { expect, test } from "vitest";
import { parseArguments } from "../../src/cli/arguments.ts";

const parse = (text: string) => parseArguments(text.split(" "));

test("parses all options", () => {
  expect(
    parse(
      "--bind 127.0.0.2:1 --name a --join b.example:2 --join [::1]:3 --join ::1 --tag k=v=w --tag x= --serf --key K --plaintext --label L --profile wan",
    ),
  ).toEqual({
    listen: { host: "127.0.0.2", port: 1 },
    name: "a",
    seeds: [
      { host: "b.example", port: 2 },
      { host: "::1", port: 3 },
      { host: "::1", port: 7946 },
    ],
    tags: { k: "v=w", x: "" },
    ...{ isSerf: true, key: "K", plaintext: true, label: "L", profile: "wan" },
  });
});

test("uses defaults for missing options", () => {
  expect(parse("--bind 127.0.0.2 --name a")).toEqual({
    listen: { host: "127.0.0.2", port: 7946 },
    ...{ name: "a", seeds: [], tags: {}, isSerf: false, profile: "lan" },
    ...{ key: undefined, plaintext: false, label: undefined },
  });
  expect(parse("--help")).toBeUndefined();
});

test.each([
  ["--name a", "--bind"],
  ["--bind 127.0.0.1", "--name"],
  ["--bind 0.0.0.0 --name a", "other members can reach"],
  ["--bind host --name a", "not 'host'"],
  ["--bind 127.0.0.1:70000 --name a", "70000"],
  ["--bind 127.0.0.1 --name a --join a:b", "'a:b'"],
  ["--bind 127.0.0.1 --name a --tag role", "KEY=VALUE"],
  ["--bind 127.0.0.1 --name a --profile fast", "local, lan, wan"],
  ["--bind 127.0.0.1 --name a --port 1", "--port"],
  ["--bind 127.0.0.1 --name a b", "'b'"],
])("%s is refused with a message about %s", (text, reason) => {
  expect(() => parse(text)).toThrow(
    expect.objectContaining({
      name: "UsageError",
      message: expect.stringContaining(reason) as string,
    }) as Error,
  );
});
