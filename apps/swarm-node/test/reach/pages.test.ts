import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { visitPage } from "../../src/reach/pages.ts";

test.each([
  ["/app/login", [302, 204], 204],
  ["/other", [302, 204], 302],
  ["http://other.test/app/", [302, 204], 302],
  ["", [503, 200], 200],
])("with the location %j, the statuses %j end as %i", async (location, statuses, status) => {
  const server = createServer((_, response) =>
    response.writeHead(statuses.shift()!, { location }).end(),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = new URL(`http://shop.test:${(server.address() as AddressInfo).port}/app`);
  expect(await visitPage("127.0.0.1", url)).toMatchObject({ status });
});

// Whether an early write breaks the connection depends on the speed of the server.
test("a request over HTTPS is sent only after the handshake", { tags: ["openssl"] }, async () => {
  const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=shop.test -keyout -";
  const pem = execFileSync("openssl", request.split(" "), { stdio: "pipe" });
  const server = createHttpsServer({ key: pem, cert: pem }, (_, response) => response.end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const isSecure: boolean[] = [];
  const write = vi.spyOn(TLSSocket.prototype, "write");
  onTestFinished(() => write.mockRestore());
  write.mockImplementation(function (this: TLSSocket, ...args) {
    isSecure.push(this.getFinished() !== undefined);
    return Socket.prototype.write.apply(this, args);
  });
  const url = new URL(`https://shop.test:${(server.address() as AddressInfo).port}`);
  expect(await visitPage("127.0.0.1", url)).toMatchObject({ status: 200 });
  expect(new Set(isSecure)).toEqual(new Set([true]));
});

test("a connection that breaks is retried, because the application may be starting", async () => {
  let requests = 0;
  const server = createServer((_, response) => (requests++ ? response.end() : response.destroy()));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = new URL(`http://shop.test:${(server.address() as AddressInfo).port}`);
  expect(await visitPage("127.0.0.1", url)).toMatchObject({ status: 200 });
});
