import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { expect, test } from "vitest";
import { Link } from "./link.ts";

/** A link to a server that gathers what it gets. */
async function setUp() {
  let got = "";
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.on("data", (chunk) => {
      got += String(chunk);
      server.emit("got");
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const link = await Link.open(() => (server.address() as AddressInfo).port);
  const dial = async (): Promise<Socket> => {
    const socket = connect({ port: link.port, host: "127.0.0.1" });
    socket.on("error", () => undefined);
    await once(socket, "connect");
    return socket;
  };
  /** Connections come in any order. */
  const until = async (text: string): Promise<void> => {
    while (Array.from(got).sort().join("") !== text) await once(server, "got");
  };
  const close = (): void => {
    link.close();
    server.close();
  };
  return { link, dial, until, close, got: () => got };
}

test("a cut link holds data, also on new connections, and delivers it when healed", async () => {
  const { link, dial, until, close, got } = await setUp();
  const first = await dial();
  first.write("1");
  await until("1");
  link.cut();
  first.write("2");
  const second = await dial();
  second.end("3");
  // Another link that is whole carries as much there and back meanwhile: what could have come has.
  const whole = await setUp();
  const other = await whole.dial();
  other.write("4");
  await whole.until("4");
  whole.close();
  expect(got()).toBe("1");
  link.heal();
  await until("123");
  close();
});

test("a reset breaks open connections, and allows new ones", async () => {
  const { link, dial, until, close } = await setUp();
  const first = await dial();
  first.write("1");
  await until("1");
  const broken = once(first, "close");
  link.reset();
  await broken;
  const second = await dial();
  second.write("2");
  await until("12");
  close();
});
