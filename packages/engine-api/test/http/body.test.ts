import { once } from "node:events";
import { IncomingMessage } from "node:http";
import { Socket } from "node:net";
import { afterEach, expect, test, vi } from "vitest";
import { limitIdleUpload, limitRequestTime } from "../../src/http/body.ts";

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

/** Begins an upload with an idle limit of a minute, in virtual time. */
function beginUpload() {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const socket = new Socket();
  const bytesRead = vi.spyOn(socket, "bytesRead", "get").mockReturnValue(0);
  const request = new IncomingMessage(socket).on("error", () => undefined);
  limitIdleUpload(request, 60_000);
  return { request, receive: () => bytesRead.mockReturnValue(socket.bytesRead + 1) };
}

test("an upload ends only after a whole idle limit without bytes", () => {
  const { request, receive } = beginUpload();
  for (let pauses = 0; pauses < 20; pauses++) {
    vi.advanceTimersByTime(59_000);
    receive();
  }
  expect(request.destroyed).toBe(false);
  vi.advanceTimersByTime(66_000);
  expect(request.destroyed).toBe(true);
});

test("the idle limit of a complete upload applies neither to its response nor to later requests", () => {
  const { request } = beginUpload();
  request.complete = true;
  vi.advanceTimersByTime(600_000);
  expect(request.destroyed).toBe(false);
  expect(request.socket.timeout).toBeUndefined();
  expect(vi.getTimerCount()).toBe(0);
});
