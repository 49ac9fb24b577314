import { expect, expectTypeOf, test } from "vitest";
import { createLocalProposer, createSwarmStore } from "../../src/index.ts";
import type { ChangeEvent, Service, SwarmObject } from "../../src/index.ts";
import { serviceDraft } from "../objects.ts";

test("a listener reads the spec of any object, with or without a check", async () => {
  const proposer = createLocalProposer();
  const store = createSwarmStore({ proposer, now: () => 0 });
  proposer.bind((index, data) => store.apply(index, data));
  store.startLeading();
  const unchecked = (event: ChangeEvent): object[] =>
    event.changes.map(({ object }) => object.spec);
  const seen: object[] = [];
  store.subscribe((event) => seen.push(...unchecked(event)));
  await store.update((tx) => tx.create(serviceDraft("s1", "web")));
  expect(seen).toMatchObject([{ name: "web" }]);

  const checked = (object: SwarmObject) => ("spec" in object ? object.spec : object.kind);
  expectTypeOf(checked).returns.extract<undefined>().toBeNever();
  expectTypeOf<Service["spec"] | "volume">().toExtend<ReturnType<typeof checked>>();
});
