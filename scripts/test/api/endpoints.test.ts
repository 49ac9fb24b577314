import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { endpoints } from "../../../packages/client/src/internal-endpoints.ts";
import { findLostEndpoints, renderEndpointFiles } from "../../api/endpoints.ts";

test.each([...renderEndpointFiles()])("`npm run api` has updated %s", (file, content) => {
  expect(readFileSync(resolve(import.meta.dirname, "../../..", file), "utf8")).toBe(content);
});

test("the loss of a promised endpoint or query parameter is reported", () => {
  expect(findLostEndpoints()).toEqual([]);
  const listDisks = { ...endpoints.listDisks, query: {} };
  const whoAmI = { ...endpoints.whoAmI, path: "/me" };
  expect(findLostEndpoints({ ...endpoints, listDisks, whoAmI })).toEqual([
    "GET /disks?node",
    "GET /whoami",
  ]);
});
