import { expect, test, vi } from "vitest";
import { buildxArguments, exposedArgumentOf } from "../../src/images/build-with-buildx.ts";

test("the value of a build argument from the environment is not on the command line", () => {
  const build = { context: "/shop", args: { TOKEN: "hidden", MODE: "fast" } };
  const plan = { build, tags: ["shop_api"] as const, platform: undefined, onOutput: vi.fn() };
  const words = buildxArguments(plan, {}, { TOKEN: "hidden", MODE: "slow" });
  expect(words.filter((word) => word.startsWith("--build-arg"))).toEqual([
    "--build-arg=TOKEN",
    "--build-arg=MODE=fast",
  ]);
});

test.each([
  [{ TOKEN: "stored-value" }, undefined],
  [{ HOME: "/app" }, undefined],
  [{ HTTP_PROXY: "http://ada:stored-value@proxy.test" }, "HTTP_PROXY"],
  [{ https_proxy: "in-the-shell" }, undefined],
])("of the build arguments %j, buildx would show %s", (args, name) => {
  const env = { https_proxy: "in-the-shell" };
  const variables = { ...env, A: "stored-value", B: "app" };
  expect(exposedArgumentOf({ env, variables }, { context: "/shop", args })).toBe(name);
});
