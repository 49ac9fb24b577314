import { expect, test } from "vitest";
import { nameFor } from "../../src/images/ship-image.ts";

const [OLD, NEW] = [`sha256:${"a".repeat(64)}`, `sha256:${"b".repeat(64)}`];

test("a stored image keeps its name until its content changes", () => {
  const [api, web] = [nameFor(OLD, "shop_api"), nameFor(OLD, "shop_web")];
  expect(nameFor(OLD, "shop_admin", [`nginx@${OLD}`, api])).toBe(api);
  expect(nameFor(OLD, "shop_web", [api, web])).toBe(web);
  expect(nameFor(NEW, "shop_admin", [api])).toBe(`waggle.invalid/shop_admin@${NEW}`);
});
