import { describe, expect, test, vi } from "vitest";
import { resolveOptions } from "../src/options.ts";

const valid = {
  kinds: {},
  directory: "data",
  name: "app-1",
  peers: ["app-1:7100", "app-0:7100"],
  secret: "a secret that is long enough",
};

describe("the name selects an entry of peers", () => {
  test.each([
    ["app-1", ["app-10:7100", "app-1:7100"], "app-1:7100"],
    ["app-1", ["app-0.app.shop.svc:7100", "app-1.app.shop.svc:7100"], "app-1.app.shop.svc:7100"],
    ["App-1", [" APP-0:7100", " APP-1:7100\n"], "app-1:7100"],
    ["10.0.0.2", ["10.0.0.1:7100", "10.0.0.2:7100"], "10.0.0.2:7100"],
    ["localhost:7102", ["localhost:7101", "localhost:7102"], "localhost:7102"],
    ["fd00::2", ["[fd00::1]:7100", "[fd00::2]:7100"], "[fd00::2]:7100"],
  ])("%s in %j", (name, peers, address) => {
    expect(resolveOptions({ ...valid, name, peers }).address).toBe(address);
  });
});

test("the order of peers does not matter", () => {
  const reversed = resolveOptions({ ...valid, peers: valid.peers.toReversed() });
  expect(reversed.peers).toEqual(resolveOptions(valid).peers);
});

test("a member listens on all interfaces only if its host is a name", () => {
  const hostsOf = (name: string) =>
    resolveOptions({ ...valid, name, peers: [`${name}:1`] }).listen.map(({ host }) => host);
  expect(["10.0.0.1", "localhost", "app-0"].map(hostsOf)).toEqual([
    ["10.0.0.1"],
    ["localhost"],
    ["::", "0.0.0.0"],
  ]);
});

test.each([
  [{ secret: undefined }, "secret is missing"],
  [{ secret: "" }, "secret is missing"],
  [{ name: undefined }, "name must be"],
  [{ name: "app-2" }, "the name app-2 must select exactly one of the peers app-0:7100, app-1:7100"],
  [{ name: "10", peers: ["10.0.0.1:1"] }, "must select exactly one"],
  [{ name: "localhost", peers: ["localhost:1", "localhost:2"] }, "must select exactly one"],
  [{ peers: "app-0:7100,app-1:7100" }, "peers must be an array"],
  [{ peers: [] }, "peers must be an array"],
  [{ peers: ["app-1"] }, 'must look like app-0:7100, not "app-1"'],
  [{ peers: ["http://app-1:7100"] }, "must look like app-0:7100"],
  [{ peers: ["app-1:0"] }, "must look like app-0:7100"],
  [{ peers: ["app-1:7100", "App-1:7100"] }, "contains app-1:7100 twice"],
  [{ directory: undefined }, "directory must be"],
  [{ mustExist: "false" }, "mustExist must be true or false"],
  [{ logger: console.log }, "logger must have"],
])("refuses %j", (change, message) => {
  const resolve = () => resolveOptions({ ...valid, ...change } as typeof valid);
  expect(resolve).toThrow(message);
  expect(resolve).toThrow(expect.objectContaining({ code: "misuse" }));
});

test("a short secret is only a warning", () => {
  const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  resolveOptions({ ...valid, secret: "test", logger });
  expect(logger.warn).toHaveBeenCalledWith(expect.stringContaining("the secret is short"));
});
