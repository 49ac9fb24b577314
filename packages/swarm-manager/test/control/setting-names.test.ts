import { list, record, text } from "@waggle/swarm-state/schema";
import { expect, test } from "vitest";
import { checkParameters } from "../../src/requests.ts";

test("a schema error names the setting and its limit", () => {
  const schema = record({ env: list(text(9), 1) });
  expect(() => checkParameters(schema, "request", { env: ["A=1", "B=2"] })).toThrow(
    "invalid environment variables: expected a list of at most 1 items (field env). Nothing was changed",
  );
});
