import { expect, test } from "vitest";
import { describeSpecChanges } from "../../../src/features/stacks/spec-diff.ts";
import { service, stack, StagedStack } from "./staged-stack.ts";

const mounts = [{ type: "volume", source: "data", target: "/data", readOnly: false }] as const;

const spec = (tag: string, digit: string) => {
  const image = `${tag}@sha256:${digit.repeat(64)}`;
  return stack([
    service("db", "1", { container: { image, mounts } }),
    service("tool", "1", { container: { image } }),
  ]);
};

test("the plan says that a tag has moved", async () => {
  const run = await StagedStack.start();
  await run.submit(spec("postgres:latest", "a"));
  await run.pass(1_000);
  const moved = async (tag: string) =>
    (await run.plan(spec(tag, "b"))).filter((line) => line.includes("has moved"));
  expect(await moved("postgres")).toEqual([
    expect.stringMatching(/^update service db; the tag postgres:latest has moved to another image/),
    expect.stringMatching(/^update service tool; the tag postgres:latest has moved/),
  ]);
  expect(await moved("postgres:17")).toEqual([]);
});

const labelsOf = (image: string) => ({ "com.docker.stack.image": image.replace(/@.*/, "") });

test("the plan names images without their digests", async () => {
  const run = await StagedStack.start();
  const detailsOf = (old: string, next: string) => {
    const [a, b] = [old, next].map((image) =>
      service("db", "1", {
        container: { image },
        labels: { ...labelsOf(image), "waggle-build-inputs": image },
      }),
    );
    return describeSpecChanges(run.swarm.store.view(), a!, b!);
  };
  const [a, b] = ["a", "b"].map((digit) => `@sha256:${digit.repeat(64)}`);
  expect(detailsOf(`db:1${a}`, `db:2${b}`)).toEqual(["image db:1 → db:2"]);
  expect(detailsOf(`db:1${a}`, `waggle.invalid/db${b}`)).toEqual(["image db:1 → (uploaded)"]);
  expect(detailsOf(`waggle.invalid/db${a}`, `waggle.invalid/db${b}`)).toEqual([
    "another build of its image",
  ]);
  expect(detailsOf("db:1", `db:1${b}`)).toEqual(["image db:1 → db:1@sha256:bbbbbbbbbbbb"]);
});
