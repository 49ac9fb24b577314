import { expect, test } from "vitest";
import { SERVICES_PER_LIST_SLICE_MAX } from "../../../src/control/limits.ts";
import type { ServiceSelection } from "../../../src/index.ts";
import { openControl } from "../../support/control.ts";
import { create } from "../../support/open-store.ts";
import { idOf, serviceSpec } from "../../support/samples.ts";

test("a long list yields to other work, and still shows one state, sorted by id", async () => {
  let meanwhile = () => Promise.resolve();
  const setTimer = (_delayMs: number, call: () => void): (() => void) => {
    void meanwhile().then(call);
    return () => undefined;
  };
  const { store, api } = openControl({ clock: { now: () => 1, setTimer } });
  const sample = await api.createService({ spec: serviceSpec() });
  await api.removeService({ id: sample.id });
  const services = Array.from({ length: SERVICES_PER_LIST_SLICE_MAX + 100 }, (_, n) => ({
    ...sample,
    id: idOf(`s${10_000 + n}`),
    spec: serviceSpec(`s${n}`, {
      ...(n % 2 === 0 && { mode: { type: "global" } }),
      labels: n % 50 === 0 ? {} : { most: "" },
    }),
  }));
  for (let at = 0; at < services.length; at += 500) {
    await create(store, ...services.slice(at, at + 500));
  }
  const ids = services.map(({ id }) => id);
  const listed = async (selection?: ServiceSelection) =>
    (await api.listServices(selection)).map(({ service }) => service.id);
  expect(await listed({ modes: ["global", "replicated"] })).toEqual(ids);
  expect(await listed({ labels: ["most"] })).toEqual(ids.filter((_, n) => n % 50 !== 0));
  expect(await listed({ after: ids[0] })).toEqual(ids.slice(1));

  meanwhile = async () => {
    meanwhile = () => Promise.resolve();
    await store.update((tx) => tx.delete("service", ids.at(-1)!));
  };
  expect(await listed()).toEqual(ids);
  expect(store.view().count("service")).toBe(ids.length - 1);
});
