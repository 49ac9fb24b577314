// @module-tag hosts
import { spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CommandError, createHosts, type Host, type Hosts } from "../../src/index.ts";
import { startSleeper } from "./sleeper.ts";
import { findTraces, tracesOf } from "./traces.ts";

/** Fails when no answer comes in time. */
function ping(from: Host, to: Host, seconds = 10): Promise<string> {
  return from.run(["busybox", "ping", "-c", "1", "-W", `${seconds}`, to.address]);
}

describe("hosts without Engines", () => {
  let hosts: Hosts;
  let first: Host;
  let second: Host;

  beforeAll(async () => {
    hosts = await createHosts({ count: 2, engines: false, names: ["first", "second"] });
    [first, second] = [hosts.get("first"), hosts.get("second")];
  });

  afterAll(() => hosts.close());

  test("reach each other, until one is cut off, and again when it is reconnected", async () => {
    await ping(first, second);
    await second.cutOff();
    const lost = [ping(first, second, 1), ping(second, first, 1)].map((pinged) =>
      expect(pinged).rejects.toThrow("100% packet loss"),
    );
    await Promise.all(lost);
    await second.reconnect();
    // A host drops the packets that wait for an address when its search from before fails.
    await expect.poll(() => ping(first, second, 1)).toContain("1 packets received");
    await expect.poll(() => ping(second, first, 1)).toContain("1 packets received");
  });

  test("lose packets in one direction, until the loss ends", { tags: ["nft"] }, async () => {
    const received = async (host: Host): Promise<number> =>
      Number(/IcmpInEchos +(\d+)/.exec(await host.run(["nstat", "-asz", "IcmpInEchos"]))![1]);
    const [atFirst, atSecond] = [await received(first), await received(second)];
    const end = await first.dropPackets([second], 100);
    const lost = [ping(first, second, 1), ping(second, first, 1)].map((pinged) =>
      expect(pinged).rejects.toThrow("100% packet loss"),
    );
    await Promise.all(lost);
    await expect.poll(() => received(first)).toBe(atFirst + 1);
    expect(await received(second)).toBe(atSecond);
    await end();
    await ping(first, second);
  });

  test("have names of their own", async () => {
    expect(await first.run(["hostname"])).toBe("first\n");
    expect(await second.run(["hostname"])).toBe("second\n");
  });

  test("a child is the program itself, so signals reach it", async () => {
    const [file, ...args] = first.command(["sleep", "1000"]);
    const child = spawn(file, args, { stdio: "ignore" });
    child.kill("SIGTERM");
    expect(await once(child, "exit")).toEqual([null, "SIGTERM"]);
  });

  test("a command that fails says what it printed", async () => {
    const failed = first.run(["sh", "-c", "cat; echo oops >&2; exit 3"], { input: "in" });
    await expect(failed).rejects.toMatchObject({ exitCode: 3, stdout: "in", stderr: "oops\n" });
    await expect(failed).rejects.toThrow(CommandError);
    await expect(first.run(["sleep", "9"], { timeoutMs: 50 })).rejects.toThrow("SIGKILL");
  });

  test("two sets exist at once and do not see each other", async () => {
    await using others = await createHosts({ count: 3, engines: false });
    const third = others.get("h3");
    await ping(others.get("h1"), third);
    await expect(ping(first, third, 1)).rejects.toThrow("100% packet loss");
  });
});

describe("close", () => {
  test("leaves nothing, and can be called again", async () => {
    const hosts = await createHosts({ count: 2, engines: false });
    const exited = once(await startSleeper(hosts.get("h1")), "exit");
    const traces = tracesOf(hosts);
    expect(await findTraces(traces)).not.toEqual([]);
    await Promise.all([hosts.close(), hosts.close()]);
    expect(await exited).toEqual([null, "SIGKILL"]);
    expect(await findTraces(traces)).toEqual([]);
    await hosts.close();
  });
});

test.each([
  [{ count: 0 }, "from 1 to 250"],
  [{ count: 2, names: ["a"] }, "2 different names"],
  [{ count: 2, names: ["a", "a"] }, "2 different names"],
  [{ count: 1, names: ["../a"] }, "cannot name a host"],
])("%o is refused", async (options, message) => {
  await expect(createHosts({ engines: false, ...options })).rejects.toThrow(message);
});
