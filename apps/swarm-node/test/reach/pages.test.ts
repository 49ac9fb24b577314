import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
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
