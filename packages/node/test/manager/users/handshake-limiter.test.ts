import { expect, test, vi } from "vitest";
import { HandshakeLimiter } from "../../../src/manager/users/handshake-limiter.ts";
import {
  AUTHENTICATION_TIMEOUT_MS,
  HANDSHAKES_PER_ADDRESS_MAX,
  HANDSHAKES_PER_SECOND_MAX,
  UNAUTHENTICATED_PER_ADDRESS_MAX,
} from "../../../src/manager/users/limits.ts";
import { fakeClock } from "./fake-clock.ts";

function openGate() {
  const gate = new HandshakeLimiter(fakeClock());
  const closed: string[] = [];
  /** Returns the connections that were admitted. */
  const connect = (address: string, count = 1) =>
    Array.from({ length: count }, () => gate.admit(address, () => closed.push(address))).filter(
      (admission) => admission !== undefined,
    );
  return { connect, closed };
}

test("handshakes are limited for each address and in total, without those of users", () => {
  const { connect } = openGate();
  const admitted = connect("a", 100);
  expect(admitted).toHaveLength(HANDSHAKES_PER_ADDRESS_MAX);
  for (const admission of admitted) admission.authenticated();
  const others = ["a", "b", "c", "d", "e"].flatMap((address) => connect(address, 100));
  expect(others).toHaveLength(HANDSHAKES_PER_SECOND_MAX);
  vi.advanceTimersByTime(1_000);
  expect(connect("e")).toHaveLength(1);
});

test("an address with many idle connections loses only its own", () => {
  const { connect, closed } = openGate();
  connect("other");
  for (let count = 0; count <= UNAUTHENTICATED_PER_ADDRESS_MAX; count++) {
    connect("many");
    vi.advanceTimersByTime(100);
  }
  expect(closed).toEqual(["many"]);
});

test("a connection is closed unless it authenticates in time", () => {
  const { connect, closed } = openGate();
  connect("silent");
  connect("user")[0]!.authenticated();
  vi.advanceTimersByTime(AUTHENTICATION_TIMEOUT_MS);
  expect(closed).toEqual(["silent"]);
});
