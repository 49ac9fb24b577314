import { expect, test, vi } from "vitest";
import { buildxArguments } from "../../src/images/build-with-buildx.ts";

test("the value of a build argument from the environment is not on the command line", () => {
  const build = { context: "/shop", args: { TOKEN: "hidden", MODE: "fast" } };
  const plan = { build, tags: ["shop_api"] as const, platform: undefined, onOutput: vi.fn() };
  const words = buildxArguments(plan, {}, { TOKEN: "hidden", MODE: "slow" });
  expect(words.filter((word) => word.startsWith("--build-arg"))).toEqual([
    "--build-arg=TOKEN",
    "--build-arg=MODE=fast",
  ]);
});
