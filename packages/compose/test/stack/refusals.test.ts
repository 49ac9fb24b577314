import { expect, test } from "vitest";
import { translate } from "./support.ts";

const PROJECT = `services:
  web:
    image: a
    environment: [A=${"a".repeat(2_000)}]
    volumes: ["./big:/big:ro"]
    networks: [back]
  db: { image: a, networks: [back] }
networks:
  back: {}`;

test.each([
  [
    "request.spec.services[1].spec.task.container.env: expected a list of at most 4096 items",
    "4 services.web.environment: expected a list of at most 4096 items.",
  ],
  [
    "request.spec.networks: expected a list of at most 0 items",
    "9 networks.back: the stack has 1 networks, more than 0: divide it.",
  ],
  ["the stack has 601 services, more than 600: divide it", "2 services.web: the stack has 601"],
  ["service shop_db-pre-start-1: the service has 400001 bytes", "7 services.db: the service has"],
  ["network shop_back: no free subnet.", "9 networks.back: no free subnet."],
  [
    "the request body is over the limit of 3145728 bytes",
    "5 services.web.volumes: the stack is too",
  ],
  ["the object is larger than 1468006 bytes", "2 services.web: the stack is too large"],
  ["shop_db waits until shop_web has completed", "7 services.db: shop_db waits"],
  ["service shop_web: published port 81:80 would bypass", "services.web.ports: published port"],
  ["stack shop was deployed or removed in the meantime", "undefined"],
])("the refusal `%s` gets its line", async (message, expected) => {
  const { locateRefusal } = await translate(PROJECT, { big: "a".repeat(5_000) });
  const found = locateRefusal(`rpc error: code = InvalidArgument desc = ${message}`);
  expect(`${found?.place?.line} ${found?.message}`).toContain(expected);
});
