import { createMemoryNetwork } from "@waggle/transport/memory";
import { describe, expect, it } from "vitest";
import { createPeerTransport, nodeId } from "../../src/index.ts";
import { bug, hangs, LoneMember, rejects } from "./lone-member.ts";

describe.each<() => unknown>([bug, rejects])("the node continues after %o", (mistake) => {
  const instrument = () => ({ add: mistake, observe: mistake });

  it.each<[string, object]>([
    [
      "logger.info threw",
      { logger: { debug: mistake, info: mistake, warn: mistake, error: mistake } },
    ],
    [
      "a metric threw",
      { metrics: { counter: instrument, gauge: instrument, histogram: instrument } },
    ],
    ["core.trace threw", { core: { trace: mistake } }],
    ["intervalEntries gave no number", { snapshots: { intervalEntries: mistake } }],
    ["trailingEntries gave no number", { snapshots: { trailingEntries: mistake } }],
    ["an event listener threw", {}],
  ])("%s", async (message, options) => {
    const member = new LoneMember();
    await member.start(options);
    member.node.subscribe(mistake);
    await member.write();
    await member.expectWarning(message);
    expect(member.confirmed).toHaveLength(9);
    await member.expectNothingLost();
  });
});

it.each<[string, object]>([
  ["clock.now must", { clock: { now: () => 1n, setTimer: bug } }],
  ["cancels the timer", { clock: { now: () => 0, setTimer: () => 1 } }],
  ["inside the call", { clock: { now: () => 0, setTimer: (_: number, run: () => void) => run() } }],
  ["random: gave 7", { core: { random: () => 7 } }],
  ["metrics.counter must", { metrics: {} }],
  ["trialMachine must", { snapshots: { trialMachine: {} } }],
])("does not start: %s", async (message, options) => {
  await expect(new LoneMember().start(options)).rejects.toThrow(message);
});

function resolving(resolve: () => unknown): object {
  const transport = createMemoryNetwork().transport("a");
  return createPeerTransport({
    transport,
    listen: { host: "a", port: 1 },
    resolve: resolve as never,
  });
}

it.each<[string, object]>([
  ["connection must be an object", { dial: () => undefined }],
  ["connection.send must", { dial: () => ({}) }],
  ["a connection needs", { dial: () => ({ send: bug, close: bug, destroy: String }) }],
  ["dial or resolve has a mistake", resolving(() => 7)],
  ["listen has not ended", { dial: bug, listen: hangs }],
])("names the mistake of a transport: %s", async (message, transport) => {
  const member = new LoneMember();
  void member.start({
    transport: transport as never,
    core: { bootstrap: { voters: [1, 2].map(nodeId) } },
  });
  await member.expectWarning(message);
  expect(member.warnings).toHaveLength(1);
});
