import type { Member } from "@waggle/gossip-swim";
import { expect, test } from "vitest";
import { LoadExchange } from "../../../src/peer/gossip/load-exchange.ts";
import { systemClock } from "../../../src/system/clock.ts";

const load = { CPU: 0.5, Load1: 1, MemoryUsedBytes: 1, MemoryTotalBytes: 2 };
const Disk = { FreeBytes: 1, TotalBytes: 2 };

test("callers share one round of questions; only valid answers of the asked nodes count", async () => {
  const asked: string[] = [];
  const answers: Record<string, string> = {
    b: JSON.stringify({ type: "load", from: "b", load }),
    c: JSON.stringify({ type: "load", from: "c", load: { ...load, Disk } }),
    invalid: JSON.stringify({ type: "load", from: "invalid", load: { ...load, CPU: 7 } }),
    stranger: JSON.stringify({ type: "load", from: "unknown", load }),
    damaged: "{",
  };
  let receive: (payload: Uint8Array) => void;
  const exchange = new LoadExchange(
    {
      name: "a",
      status: () => "running",
      members: () =>
        ["a", "dead", ...Object.keys(answers)].map(
          (name) => ({ name, state: name === "dead" ? "dead" : "alive" }) as Member,
        ),
      subscribeMessages: (listener) => {
        receive = listener;
        return () => undefined;
      },
      sendTo: (name) => {
        asked.push(name);
        receive(Buffer.from(answers[name]!));
        return true;
      },
    },
    () => Promise.resolve(load),
    systemClock,
  );
  const [loads] = await Promise.all([exchange.loads(), exchange.loads()]);
  expect(loads).toMatchObject([
    { NodeID: "a", ...load },
    { NodeID: "b", ...load },
    { NodeID: "c", Disk },
  ]);
  expect(asked).toEqual(Object.keys(answers));
});
