import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { forwardAbort } from "../../src/internal/forward-abort.ts";

test("an abort is forwarded with its reason, before and after the call", () => {
  const signal = AbortSignal.abort("over");
  const later = new AbortController();
  const controllers = [new AbortController(), new AbortController()] as const;
  forwardAbort(signal, controllers[0]);
  forwardAbort(later.signal, controllers[1]);
  expect(controllers.map((each) => each.signal.aborted)).toEqual([true, false]);
  later.abort("later");
  expect(controllers.map((each): unknown => each.signal.reason)).toEqual(["over", "later"]);
});

test("a released controller is not aborted, and no listener stays on the signal", () => {
  const from = new AbortController();
  const to = new AbortController();
  const release = forwardAbort(from.signal, to);
  release();
  expect(getEventListeners(from.signal, "abort")).toEqual([]);
  from.abort();
  expect(to.signal.aborted).toBe(false);
});
