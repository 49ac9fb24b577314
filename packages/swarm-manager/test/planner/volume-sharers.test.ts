import { defaultServiceSpec, defaultTaskSpec, type View } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { VolumePins } from "../../src/planner/volumes/pins.ts";
import { sharerFilters } from "../../src/planner/volumes/shared-volumes.ts";

test("the tasks of a deployment do not each read all its services", () => {
  const specs = Array.from({ length: 100 }, (_, index) => {
    const mount = {
      type: "volume",
      source: `data-${index}`,
      target: "/data",
      readOnly: false,
    } as const;
    const task = defaultTaskSpec({ image: "web", mounts: [mount] });
    return defaultServiceSpec({ name: `web-${index}`, task });
  });
  let reads = 0;
  const services = specs.map((spec) => ({
    get spec() {
      reads += 1;
      return spec;
    },
  }));
  const revision = { spec: { services } };
  const view = {
    byName: () => ({ deployment: { state: "deploying" } }),
    get: (kind: string) => (kind === "revision" ? revision : undefined),
    listBy: () => [],
  } as unknown as View;
  const pins = new VolumePins(view);
  for (const service of specs) {
    sharerFilters(pins, { service, spec: service.task, serviceId: service.name, slot: 1 });
  }
  expect(reads).toBe(specs.length);
});
