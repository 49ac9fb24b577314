import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { renderEndpointFiles } from "../../api/endpoints.ts";

test.each([...renderEndpointFiles()])("`npm run api` has updated %s", (file, content) => {
  expect(readFileSync(resolve(import.meta.dirname, "../../..", file), "utf8")).toBe(content);
});
