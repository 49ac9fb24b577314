import { setImmediate } from "node:timers/promises";
import type { Listener } from "@waggle/relay";
import { expect, test } from "vitest";
import { PublishedPorts } from "../../src/task-networks/published-ports.ts";
import { relayed, service } from "./relay/samples.ts";

const LISTENER: Listener = { id: "tcp/8080", protocol: "tcp", host: "::", port: 8080, pool: "web" };
const NOTHING = { complete: false, changed: [], removed: [] };

/** `steps` has what the overlay networks and the relay have completed, in order. */
function open(): { readonly ports: PublishedPorts; readonly steps: string[] } {
  const steps: string[] = [];
  let applied = Promise.resolve();
  const ports = new PublishedPorts({
    overlay: {
      update: ({ changed }) => {
        applied = applied.then(async () => {
          await setImmediate();
          for (const item of changed) {
            steps.push(item.kind === "endpoint" ? `kernel has ${item.ports.length}` : item.id);
          }
        });
      },
      applied: () => applied,
    },
    applyToRelay: async ({ listeners: { put = [], remove = [] } = {} }) => {
      await setImmediate();
      if (put.length + remove.length > 0) steps.push(`relay has ${put.length}`);
    },
  });
  return { ports, steps };
}

test("one side closes a port before the other opens it", async () => {
  const { ports, steps } = open();
  ports.update({ ...NOTHING, complete: true, changed: [service("web")] }, { put: [], remove: [] });
  ports.update(NOTHING, { put: [LISTENER], remove: [] });
  await expect.poll(() => steps).toEqual(["kernel has 1", "kernel has 0", "relay has 1"]);
  ports.update(NOTHING, { put: [], remove: [LISTENER.id] });
  await expect.poll(() => steps.slice(3)).toEqual(["relay has 0", "kernel has 1"]);
});

test("the kernel gets neither a new port of the relay nor members without addresses", async () => {
  const { ports, steps } = open();
  const changed = [service("web"), relayed("t1", "n2")];
  ports.update({ ...NOTHING, changed }, { put: [LISTENER], remove: [] });
  await expect.poll(() => steps).toEqual(["kernel has 0", "relay has 1"]);
});
