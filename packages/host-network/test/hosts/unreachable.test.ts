import { expect, test, vi } from "vitest";
import { RemoteProcess, programArgv } from "../support/remote-calls.ts";

// Processes in networks of their own take their time on a busy machine.
vi.setConfig({ testTimeout: 120_000 });

test("a name server out of reach is passed over", { tags: ["hosts"] }, async () => {
  // In a new network even the loopback device is down, so the system refuses to connect, and
  // nothing is sent.
  const argv = ["--net", ...programArgv("member-process.ts", "alone")];
  const alone = new RemoteProcess(["unshare", ...argv]);
  try {
    expect(await alone.call("forward", ["127.0.0.1:5300"])).toBe("no answer");
  } finally {
    await alone.kill();
  }
});
