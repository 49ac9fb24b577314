import { expect, test } from "vitest";
import { addressOf } from "../../../dashboard/src/data/route-address.ts";

test.each(["https://shop.test/", "http://shop.test:8080/api"])("%s becomes a link", (URL) => {
  expect(addressOf({ Host: "shop.test", URL })).toBe(URL);
});

test.each([
  ["shop.test", "javascript://shop.test/%0aalert(1)"],
  ["shop.test", "https://other.test/"],
  ["shop.test", "https://shop.test@other.test/"],
  ["shop.test", "https://user@shop.test/"],
  ["shop.test", "shop.test"],
  ["*.test", "https://*.test/"],
])("the route %s with the address %s stays text", (Host, URL) => {
  expect(addressOf({ Host, URL })).toBeUndefined();
});
