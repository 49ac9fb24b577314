import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

// With a time limit for streams that would keep the process for days if it were left.
const script = `
  import { createSwimSockets } from "${import.meta.resolve("../../src/node/sockets.ts")}";
  const options = { host: "127.0.0.1", port: 0, streamTimeoutMs: 1e9, onPacket() {}, onConnection() {} };
  const a = await createSwimSockets(options);
  const b = await createSwimSockets(options);
  const stream = await a.dial(b.address);
  await stream.send(new Uint8Array(10));
  a.send(b.address, new Uint8Array(10));
  await Promise.all([a.close(), b.close()]);
  console.log("closed");
`;

test("closed sockets do not keep the process alive", async () => {
  const args = ["--conditions=@waggle/source", "--input-type=module", "--eval", script];
  const cwd = import.meta.dirname;
  // A process that does not end by itself is killed, and the test fails.
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd, timeout: 15_000 });
  expect(stdout).toBe("closed\n");
});
