// Each round lets a later call of the clean-up fail, until the clean-up needs no further call.
import { TaskAccessError, type VolumeAccess } from "@waggle/swarm-state";
import { describe, expect, test } from "vitest";
import type { SimulatedHost } from "../../src/testing/index.ts";
import { Bookshop, DATA, LOG } from "../simulation/bookshop.ts";

/** Calls `before` whenever a host is asked to delete or mark something. It may throw. */
function interceptCleanUp({ tasks: { volumes } }: SimulatedHost, before: () => void): void {
  const open = volumes.access.bind(volumes);
  const intercepted =
    <Args extends unknown[]>(call: (...args: Args) => Promise<void>) =>
    async (...args: Args) => {
      before();
      await call(...args);
    };
  volumes.access = (...args): VolumeAccess => {
    const access = open(...args);
    const [files, copies] = [access.files, access.copies];
    return {
      ...access,
      discard: intercepted(access.discard.bind(access)),
      files: { ...files, leave: intercepted(files.leave.bind(files)) },
      copies: { ...copies, remove: intercepted(copies.remove.bind(copies)) },
    };
  };
}

const otherWorker = ({ run, home }: Bookshop) =>
  run.swarm.hosts.find((host) => host.manager === undefined && host !== home)!;

const move = (shop: Bookshop, nodeId: string, more = {}) =>
  shop.run.settle(shop.run.control.moveVolume({ name: DATA, nodeId, ...more }));

const OPERATIONS: Record<string, (shop: Bookshop) => Promise<unknown>> = {
  move: (shop) => move(shop, otherWorker(shop).nodeId!, { replace: true }),
  async "cancelled move"(shop) {
    const { volumes } = otherWorker(shop).tasks;
    const { size } = volumes.stores.copies;
    await move(shop, otherWorker(shop).nodeId!, { replace: true });
    await shop.run.timeUntil(() => volumes.stores.copies.size > size, 20);
    await move(shop, shop.home.nodeId!);
  },
  restore: async (shop) => shop.beginRestore({ point: (await shop.history())[0]!.id }),
  failover: (shop) => shop.run.settle(shop.run.control.failoverVolume({ name: DATA })),
};

describe.each(["a failed call", "a new leader"])(
  "%s at each step",
  { timeout: 300_000 },
  (fault) => {
    test.each(Object.entries(OPERATIONS))(
      "of the clean-up after a %s leaves nothing",
      async (name, begin) => {
        const hasStandby = name === "restore" || name === "failover";
        const shop = await Bookshop.start(
          fault === "a new leader" ? 3 : 1,
          2,
          hasStandby ? {} : { every: null },
        );
        const { run } = shop;
        let callsLeft = Infinity;
        for (const host of run.swarm.hosts) {
          interceptCleanUp(host, () => {
            if (callsLeft-- === 0) throw new TaskAccessError("unavailable", "the Engine is away");
          });
        }

        let step = 0;
        for (let hasFailed = true; hasFailed; step++) {
          if (hasStandby) await shop.mark(`${step}`);
          const { home } = shop;
          const pins = [DATA, LOG].map((each) => shop.volume(each)!);
          callsLeft = step;
          await begin(shop);
          expect(await shop.untilMoved()).toBeUndefined();
          await run.advance(2_000);
          hasFailed = callsLeft < 0;
          callsLeft = Infinity;
          if (fault === "a new leader") {
            const leader = run.swarm.leader!;
            leader.crash("power");
            await run.timeUntil(() => run.swarm.leader !== undefined);
            await run.start(leader.number);
          }
          await run.advance(12_000);

          await shop.untilRunning("api:1", "db:1");
          const { target, copy, earlier = [] } = shop.volume()!.standby ?? {};
          const recorded = [target, copy, ...earlier].map((store) => store?.storeId);
          const hosts = run.swarm.hosts.map(({ tasks }) => tasks.volumes);
          expect({
            step,
            staged: hosts.flatMap(({ staged }) => [...staged.keys()]),
            stores: hosts
              .flatMap(({ stores }) => [...stores.copies.keys()])
              .filter((id) => !recorded.includes(id)),
            marked: pins.map((pin) => home.tasks.volumes.hasLeft({ pins: [pin] })),
            leftovers: pins.flatMap((pin) => shop.volume(pin.name)!.leftovers ?? []),
          }).toEqual({
            step,
            staged: [],
            stores: [],
            marked: pins.map(() => shop.home !== home),
            leftovers: [],
          });
        }
        expect(step).toBeGreaterThan(3);
      },
    );
  },
);
