import { Readable } from "node:stream";
import { expect, test, vi } from "vitest";
import { bytesOf, kinds, localStore } from "./stores.ts";

test("a restore pauses within a large chunk", async () => {
  const source = localStore({ kinds });
  await source.update((tx) => tx.put("user", "a", { email: "a".repeat(600_000) }));
  const store = localStore({ kinds });
  const onTimer = vi.fn();
  setTimeout(onTimer, 0);
  await store.restore(1, Readable.from([await bytesOf(source)]));
  expect(onTimer).toHaveBeenCalled();
  expect(store.stateHash()).toEqual(source.stateHash());
});
