import { expect, test, vi } from "vitest";
import { systemPlatform } from "../../../src/system/platform.ts";
import { startNodeRelay } from "../../../src/task-networks/relay/start-node-relay.ts";
import { createSilentLogger } from "../../support/silent-logger.ts";

test("asks for a relay of this release on this Node.js, so that another one is replaced", async () => {
  const openRelay = vi.fn(() => Promise.reject(new Error("not opened")));
  const context = {
    dataDirectory: "/nonexistent",
    program: { version: "1.2.3" },
    platform: { ...systemPlatform, hostNetwork: { ...systemPlatform.hostNetwork, openRelay } },
    logger: createSilentLogger(),
  };
  const identity = { current: { listenAddress: "127.0.0.1:2377" } };
  const given = [context, identity, { hasOverlay: false }] as unknown as Parameters<
    typeof startNodeRelay
  >;
  await expect(startNodeRelay(...given)).rejects.toThrow("not opened");
  expect(openRelay).toHaveBeenCalledWith(
    expect.objectContaining({ version: `1.2.3 ${process.version}` }),
  );
});
