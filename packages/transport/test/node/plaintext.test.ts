import { expect, test } from "vitest";
import { createTcpTransport } from "../../src/node/index.ts";
import { createSealedTransport } from "../../src/sealed/index.ts";

const address = { host: "0.0.0.0", port: 0 };
const handlers = { onConnection: () => undefined, onDatagram: () => undefined };

test("plain text stays on loopback by default", async () => {
  const transport = createTcpTransport();
  for (const call of [
    () => transport.listen({ address, ...handlers }),
    () => transport.bind({ address, ...handlers }),
    () => transport.dial({ ...address, port: 1 }, { protocol: "test/1" }),
  ]) {
    await expect(call()).rejects.toThrow("plaintext: true");
  }
});

test("a sealed transport works beyond loopback", async ({ onTestFinished }) => {
  const keys = [{ id: "a", secret: new Uint8Array(32).fill(1) }];
  const transport = createSealedTransport(createTcpTransport(), { keys });
  onTestFinished(() => transport.close());
  await transport.bind({ address, ...handlers });
  const listener = await transport.listen({ address, ...handlers });
  const connection = await transport.dial(listener.address, { protocol: "test/1" });
  expect(connection.protocol).toBe("test/1");
});
