import type { Task } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import { type Address, TransportError } from "@waggle/transport";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { messageOf } from "../../src/base/errors.ts";
import { connectTask } from "../../src/engine/connect-task.ts";
import type { NodeState } from "../../src/membership/node-state.ts";
import { CONCURRENT_DIALS_MAX, DIAL_TIMEOUT_MS, DIAL_WAIT_MS } from "../../src/peer/limits.ts";
import { DialQueue } from "../../src/peer/network/dial-queue.ts";
import { systemClock } from "../../src/system/clock.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const HANDSHAKE_MS = 100;

/**
 * A manager whose handshakes share a slow processor. The node `silent` never answers. A complete
 * handshake ends with the error "reached".
 */
function setup() {
  let handshakes = 0;
  const dialled: string[] = [];
  const dial = async ({ host }: Address): Promise<never> => {
    dialled.push(host);
    handshakes += 1;
    await sleep(systemClock, 0);
    const neededMs = host === "silent" ? Infinity : handshakes * HANDSHAKE_MS;
    await sleep(systemClock, Math.min(neededMs, DIAL_TIMEOUT_MS));
    handshakes -= 1;
    throw neededMs < DIAL_TIMEOUT_MS ? new Error("reached") : new TransportError("aborted", "");
  };
  const get = (_kind: string, id: string) => ({
    id,
    status: { state: "ready" },
    description: { hostname: id, address: `${id}:2377` },
  });
  const member = { network: { dial }, manager: { store: { view: () => ({ get }) } } };
  const dials = new DialQueue(systemClock);
  const connect = (nodeId: string, signal = new AbortController().signal): Promise<unknown> =>
    connectTask({ member } as unknown as NodeState, dials, { nodeId } as Task, signal).port!(80)
      .connect()
      .catch((error: unknown) => messageOf(error).split(": ").at(-1));
  return { connect, dialled };
}

test("a burst of connections reaches a busy node", async () => {
  const { connect } = setup();
  const results = Promise.all(Array.from({ length: 256 }, () => connect("busy")));
  await vi.runAllTimersAsync();
  expect(new Set(await results)).toEqual(new Set(["reached"]));
});

test("connections to a silent node have a deadline, and delay none to another node", async () => {
  const { connect } = setup();
  const results = Promise.all(Array.from({ length: 256 }, () => connect("silent")));
  const other = connect("busy");
  await vi.advanceTimersByTimeAsync(DIAL_TIMEOUT_MS);
  expect(await other).toBe("reached");
  await vi.advanceTimersByTimeAsync(DIAL_WAIT_MS);
  expect(new Set(await results)).toEqual(
    new Set(["no answer within 3 s", "waited 45 s behind other connections to it"]),
  );
});

test("a connection whose client has left while it waited is not dialled", async () => {
  const { connect, dialled } = setup();
  const left = new AbortController();
  const results = Promise.all(Array.from({ length: 20 }, () => connect("busy", left.signal)));
  await vi.advanceTimersByTimeAsync(1);
  left.abort();
  await vi.runAllTimersAsync();
  await results;
  expect(dialled).toHaveLength(CONCURRENT_DIALS_MAX);
});
