import { once } from "node:events";
import { expect, test } from "vitest";
import { dial } from "../support.ts";
import { ask, openProxy, PLAIN, saying } from "./support.ts";

/** The type of the frame with which a server of HTTP/2 begins. */
const SETTINGS = 4;

test.each([1, 2, 3])(
  "HTTP/2 without TLS is detected if its first piece has %i bytes",
  async (n) => {
    const proxy = await openProxy([PLAIN], await saying("hello"));
    const preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    const socket = await dial(proxy.http, { noDelay: true });
    socket.write(preface.slice(0, n));
    // The proxy reads the first piece while it serves this request.
    await ask(proxy, "plain");
    socket.write(preface.slice(n));
    const [answer] = (await once(socket, "data")) as [Buffer];
    expect(answer[3]).toBe(SETTINGS);
  },
);
