import type { SwarmStore, User } from "@waggle/swarm-state";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { silentLogger } from "../../../src/base/logger.ts";
import { SESSIONS_PER_USER_MAX } from "../../../src/manager/users/limits.ts";
import { CONFIRM_INTERVAL_MS, UserSessions } from "../../../src/manager/users/sessions.ts";
import { createLocalStore } from "../../support/local-store.ts";
import { fakeClock } from "./fake-clock.ts";

const credential = { userId: "u".repeat(25), keyHash: "a".repeat(64) };

let store: SwarmStore;
let sessions: UserSessions;
let hasQuorum: boolean;
const close = vi.fn<() => void>();

beforeEach(async () => {
  store = createLocalStore();
  hasQuorum = true;
  await store.update((tx) =>
    tx.create<User>({
      kind: "user",
      id: credential.userId,
      name: "ci",
      role: "deploy",
      stacks: ["shop"],
      keys: [{ keyHash: credential.keyHash, addedAtMs: 0 }],
    }),
  );
  const manager = { store, hasQuorum: () => Promise.resolve(hasQuorum) };
  sessions = new UserSessions(manager, fakeClock(), silentLogger);
  sessions.open(credential, close.mockClear());
});
afterEach(() => sessions.close());

type Rights = Partial<Pick<User, "role" | "stacks" | "keys">>;

const change = (more: Rights) =>
  store.update((tx) => tx.update({ ...tx.get("user", credential.userId)!, ...more }));

test.each<[string, Rights]>([
  ["its role", { role: "read", stacks: [] }],
  ["its role, but not its stack", { role: "read" }],
  ["a stack", { stacks: ["blog"] }],
  ["its key", { keys: [] }],
])("a connection is closed when its user loses %s", async (_what, more) => {
  await change(more);
  expect(close).toHaveBeenCalledOnce();
});

test("a connection stays when its user gets a right, and is closed when that is taken back", async () => {
  await change({ stacks: ["blog", "shop"] });
  expect(close).not.toHaveBeenCalled();
  await change({ stacks: ["shop"] });
  expect(close).toHaveBeenCalledOnce();
});

test.each<Rights>([{ stacks: ["shop"] }, { role: "deploy", stacks: ["shop"] }])(
  "a reader of the whole swarm is closed when it is limited to %j",
  async (more) => {
    await change({ role: "read", stacks: [] });
    sessions.open(credential, close.mockClear());
    await change(more);
    expect(close).toHaveBeenCalledExactlyOnceWith(false);
  },
);

test("a removed user is closed and refused", async () => {
  await store.update((tx) => tx.delete("user", credential.userId));
  expect(close).toHaveBeenCalledExactlyOnceWith(true);
  await expect(sessions.resolveCaller(credential)).rejects.toMatchObject({ status: 401 });
});

test("a manager without a quorum serves no user", async () => {
  await vi.advanceTimersByTimeAsync(3 * CONFIRM_INTERVAL_MS);
  expect(close).not.toHaveBeenCalled();
  hasQuorum = false;
  await expect(sessions.resolveCaller(credential)).rejects.toMatchObject({ status: 503 });
  await vi.advanceTimersByTimeAsync(CONFIRM_INTERVAL_MS);
  expect(close).toHaveBeenCalledOnce();
});

test("the connections of a user are limited", () => {
  const open = () => sessions.open(credential, close);
  const [cancel] = Array.from({ length: SESSIONS_PER_USER_MAX - 1 }, open);
  expect(open).toThrow("Close some");
  cancel!();
  expect(open).not.toThrow();
});

test("a connection that fails to close does not keep the others open without a quorum", async () => {
  close.mockImplementationOnce(() => {
    throw new Error("broken");
  });
  const closeOther = vi.fn();
  sessions.open(credential, closeOther);
  hasQuorum = false;
  await vi.advanceTimersByTimeAsync(2 * CONFIRM_INTERVAL_MS);
  expect(closeOther).toHaveBeenCalledOnce();
});
