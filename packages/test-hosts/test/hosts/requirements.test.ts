// @module-tag hosts
import { afterEach, expect, test, vi } from "vitest";
import { createHosts, missingForHosts } from "../../src/index.ts";

afterEach(() => vi.unstubAllEnvs());

test("all missing programs are named with their packages, and no hosts are made", async () => {
  expect(missingForHosts({ engines: false, programs: { sh: "dash" } })).toBeUndefined();
  expect(missingForHosts({ engines: false, programs: { "no-such-program": "none" } })).toBe(
    "test hosts need no-such-program: apt-get install none",
  );
  vi.stubEnv("PATH", "/nowhere");
  const missing =
    "test hosts need ip, nsenter, hostname: apt-get install iproute2 util-linux hostname";
  expect(missingForHosts({ engines: false })).toBe(missing);
  await expect(createHosts({ count: 1, engines: false })).rejects.toThrow(missing);
});

test("users other than root get a message", () => {
  const getuid = vi.spyOn(process, "getuid").mockReturnValue(1000);
  try {
    expect(missingForHosts({ engines: false })).toMatch(/root/);
  } finally {
    getuid.mockRestore();
  }
});
