import { once } from "node:events";
import { IncomingMessage } from "node:http";
import { Socket } from "node:net";
import { afterEach, expect, test, vi } from "vitest";
import { limitRequestTime } from "../../src/http/body.ts";

afterEach(() => {
  vi.useRealTimers();
});

test("a request whose client disconnected leaves no timer that keeps the process alive", async () => {
  const request = new IncomingMessage(new Socket());
  request.destroy();
  await once(request, "close");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  limitRequestTime(request);
  expect(vi.getTimerCount()).toBe(0);
});
