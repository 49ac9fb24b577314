import type { ServiceSpecJson } from "@waggle/client";
import { expect, test } from "vitest";
import { ImageRequests } from "../../src/images/image-requests.ts";

const TAG = "a.test/app:1";

function specOf(at: number, Image: string): ServiceSpecJson {
  const Mounts = [{ Type: "volume", Source: `rows${at}`, Target: "/data" } as const];
  return { Name: `s${at}`, TaskTemplate: { ContainerSpec: { Image, Mounts } } };
}

/** How often a deployment of this many services with one tag looks at a deployed service. */
function countReads(count: number): number {
  let reads = 0;
  const numbers = [...Array(count).keys()];
  const get = (spec: ServiceSpecJson, key: keyof ServiceSpecJson): unknown => {
    reads++;
    return spec[key];
  };
  const services = numbers.map((at) => new Proxy(specOf(at, `${TAG}@sha256:1`), { get }));
  const source = { kind: "image", name: "app", image: TAG } as const;
  const requests = new ImageRequests(
    {
      sources: [source],
      toSpec: (references) => ({
        Name: "shop",
        Services: numbers.map((at) => ({ Spec: specOf(at, references.get(source) ?? "") })),
      }),
    },
    { services, volumes: [] },
  );
  requests.requireStillCurrent({ services, volumes: [] });
  expect(requests.sources).toMatchObject(numbers.map(() => ({ intent: "keep" })));
  return reads;
}

test("the choice of images costs by the number of services, also if all have one tag", () => {
  expect(countReads(50)).toBeLessThanOrEqual(12 * countReads(5));
});
