import dns from "node:dns/promises";
import { syncBuiltinESMExports } from "node:module";
import { formatAddress } from "@waggle/transport";
import { expect, it, onTestFinished, vi } from "vitest";
import { silentLogger } from "../../../src/base/logger.ts";
import { followName } from "../../../src/peer/gossip/advertised-address.ts";
import { systemPlatform } from "../../../src/system/platform.ts";

const listening = { host: "127.0.0.1", port: 1 };

/**
 * Returns the announced addresses while the resolver gives these answers one after the other. An
 * empty answer means an unknown name.
 */
async function announcedFor(host: string, answers: readonly string[][]): Promise<string[]> {
  const stopped = new AbortController();
  const lookup = vi.spyOn(dns, "lookup");
  for (const addresses of answers) {
    const found = addresses.map((address) => ({ address, family: address.includes(":") ? 6 : 4 }));
    if (found.length > 0) lookup.mockResolvedValueOnce(found as never);
    else lookup.mockRejectedValueOnce(new Error("not known"));
  }
  lookup.mockImplementation(() => {
    stopped.abort();
    return Promise.reject(new Error("no more answers"));
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    lookup.mockRestore();
    syncBuiltinESMExports();
  });
  const announced: string[] = [];
  await followName(
    {
      platform: systemPlatform,
      advertise: { host, port: 2 },
      listening,
      first: listening,
      intervalMs: 1,
      logger: silentLogger,
      signal: stopped.signal,
    },
    (address) => announced.push(formatAddress(address)),
  );
  return announced;
}

it("resolves an advertised name to one address of the listening family, and keeps it while it is valid", async () => {
  const answers = [
    [],
    ["::1", "127.0.0.2"],
    [],
    ["127.0.0.3", "127.0.0.2"],
    ["127.0.0.3"],
    ["::1"],
  ];
  const announced = await announcedFor("node.example", answers);
  expect(announced).toEqual(["127.0.0.2:2", "127.0.0.3:2", "[::1]:2"]);
});

it("does nothing without an advertised name", async () => {
  expect(await announcedFor("127.0.0.9", [["127.0.0.2"]])).toEqual([]);
});
