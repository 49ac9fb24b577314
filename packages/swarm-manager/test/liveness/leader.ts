import { createLeaderService, createNodeMonitor, type PortState } from "../../src/index.ts";
import { chunksOf } from "../../src/internal/chunks.ts";
import { createFakeGossip } from "../support/fake-gossip.ts";
import { createManualClock } from "../support/manual-clock.ts";
import { create, openStore } from "../support/open-store.ts";
import { idOf, managerNode, node } from "../support/samples.ts";

export const managerId = idOf("m1");

/** A leader that has led for long. All nodes have their session with one other manager. */
export async function lead(workers: number, contact: { isInContact?: () => boolean } = {}) {
  const clock = createManualClock();
  const store = openStore(() => clock.now());
  const killed = new Set<string>();
  const unplugged = new Set<string>();
  const probePort = (id: string): Promise<PortState> =>
    Promise.resolve(killed.has(id) ? "closed" : unplugged.has(id) ? "unreachable" : "open");
  const gossip = Object.assign(createFakeGossip(), { probePort });
  const lag = { ms: 0 };
  const setTimer = (ms: number, call: () => void) => clock.setTimer(ms && ms + lag.ms, call);
  const monitor = createNodeMonitor({
    store,
    clock: { now: () => clock.now(), setTimer },
    gossip,
    ...contact,
  });
  const service = createLeaderService({ store, sessions: monitor, now: () => clock.now() });
  const nodes = Array.from({ length: workers }, (_, at) => node(`w${at}x`));
  for (const part of chunksOf([managerNode("m1", 1), ...nodes], 100)) await create(store, ...part);
  const ids = nodes.map(({ id }) => id);
  const sessionOf = (nodeId: string) => ({ managerId, nodeId, sessionId: nodeId });
  monitor.start();
  for (const id of [managerId, ...ids]) monitor.sessionOpened(sessionOf(id));
  await clock.advance(60_000);
  const report = (some: readonly string[], silentMs: number) =>
    monitor.sessionsLate({
      managerId,
      sessions: some.map((id) => ({ ...sessionOf(id), silentMs })),
    });
  const close = (id: string) =>
    monitor.sessionClosed({ ...sessionOf(id), reason: "lost", silentMs: 0 });
  const losePower = async (...some: string[]) => {
    for (const id of some) {
      unplugged.add(id);
      gossip.say(id, "dead");
    }
    report(some, 13_500);
    await clock.advance(1);
  };
  const stateOf = (id: string) => {
    const { status, outage } = store.view().get("node", id)!;
    return outage?.isHeld === true ? "held" : status.state;
  };
  const connect = (id: string) => {
    unplugged.delete(id);
    gossip.say(id, "alive");
    const description = store.view().get("node", id)!.description!;
    return service.sessionOpened({ ...sessionOf(id), description, address: description.address });
  };
  const actions = { report, close, connect, losePower };
  return {
    clock,
    store,
    lag,
    gossip,
    monitor,
    ids,
    first: ids[0]!,
    killed,
    unplugged,
    stateOf,
    ...actions,
  };
}
