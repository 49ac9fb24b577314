import { describe, expect, it } from "vitest";
import {
  assertNotItself,
  assertReachableFrom,
  resolveJoinTargets,
} from "../../src/membership/join-targets.ts";
import { createFakeHost } from "../support/fake-host.ts";

const host = createFakeHost();
const LOOPBACK = { host: "127.0.0.1", port: 2377 };

describe("the managers that a node should join", () => {
  it("have the default port, and can be on this machine", async () => {
    expect(await resolveJoinTargets(["elsewhere", "[fd00::9]:7"], host)).toEqual([
      { address: { host: "elsewhere", port: 2377 }, ip: "203.0.113.9" },
      { address: { host: "fd00::9", port: 7 }, ip: "fd00::9" },
    ]);
    await expect(resolveJoinTargets(["nobody:2377"], host)).rejects.toThrow(
      'invalid address of a manager "nobody:2377": the host name does not resolve. Nothing changed.',
    );
  });

  it("must be able to reach the joining node", async () => {
    const refusal = async (remote: string, advertise = LOOPBACK): Promise<string> => {
      const joined = assertReachableFrom(await resolveJoinTargets([remote], host), advertise, host);
      return joined.then(
        () => "",
        (error: unknown) => (error as Error).message,
      );
    };
    expect(await refusal("10.0.0.7")).toContain("`swarm-node run --listen-addr 10.0.0.1:2377`");
    // That manager is on this machine and has the default port.
    expect(await refusal("10.0.0.1")).toContain("`swarm-node run --listen-addr 10.0.0.1:0`");
    expect(await refusal("127.0.0.1:5")).toBe("");
    expect(await refusal("10.0.0.7", { host: "10.0.0.1", port: 2377 })).toBe("");
  });

  it("must not be the node itself", async () => {
    const refuse = async (remote: string, listening: string): Promise<void> =>
      assertNotItself(
        await resolveJoinTargets([remote], host),
        { host: listening, port: 2377 },
        host,
      );
    await expect(refuse("localhost", "127.0.0.1")).rejects.toThrow(
      /address of this node itself.*listens on loopback there/,
    );
    await expect(refuse("10.0.0.1", "0.0.0.0")).rejects.toThrow(/address of this node itself/);
    await refuse("10.0.0.1:5", "0.0.0.0");
    await refuse("10.0.0.7", "0.0.0.0");
  });
});
