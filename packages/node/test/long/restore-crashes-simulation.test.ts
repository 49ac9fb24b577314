// Each round crashes a host one step later than the last one, until the work ends before the crash.
import { describe, expect, test } from "vitest";
import { Bookshop } from "../simulation/bookshop.ts";

/** Shorter than each step. */
const POLL_MS = 20;

/**
 * Changes with each step: of the move, of the rollback, and when the first volume is staged, set
 * aside or swapped.
 */
function stepOf(shop: Bookshop): string {
  const { move, partialImportId } = shop.volume() ?? {};
  const isStaged = shop.home.tasks.volumes.staged.size > 0;
  const [text] = shop.texts();
  const phase = partialImportId === undefined ? move?.phase : "replacing";
  return [phase, shop.deployment?.data?.phase, isStaged, text].join();
}

describe.each(["volume's node", "standby", "leader"] as const)(
  "a crash of the %s at each step",
  { timeout: 300_000 },
  (who) => {
    const start = () => Bookshop.start(who === "leader" ? 3 : 1, 2, { every: "1m" });

    /** Returns false if the work has ended before the crash, or no longer needs the standby. */
    async function crashAfter(shop: Bookshop, steps: number, hasEnded: () => boolean) {
      const { run, home, standby } = shop;
      const victim = { "volume's node": home, standby, leader: run.swarm.leader! }[who];
      const seen = new Set<string>();
      await run.timeUntil(() => hasEnded() || seen.add(stepOf(shop)).size > steps, POLL_MS);
      if (hasEnded() || (who === "standby" && shop.volume()?.move?.isEarly !== true)) return false;
      victim.crash("power");
      await run.advance(500);
      await run.start(victim.number);
      return true;
    }

    test("of a restore gives both volumes the point, and keeps their later data", async () => {
      const shop = await start();
      const [point] = (await shop.history()).map(({ id }) => id);
      const found = new Set<string>();
      shop.onStart = () => {
        if (shop.starts.at(-1) === "db:1") found.add(shop.texts().join());
      };
      let steps = 0;
      for (let isCrashed = true; isCrashed; steps++) {
        const later = steps.toString(36).toUpperCase();
        shop.write(later);
        found.clear();
        await shop.beginRestore({ point });
        isCrashed = await crashAfter(shop, steps, () => shop.volume()?.move === undefined);
        expect([steps, await shop.untilMoved()]).toEqual([steps, undefined]);
        await shop.untilRunning("api:1", "db:1");
        found.delete(`${later},${later}`);
        expect([steps, ...found, ...shop.texts()]).toEqual([
          steps,
          "first,first",
          "first",
          "first",
        ]);
        expect(shop.asides().slice(2 * steps)).toEqual([later, later]);
      }
      expect(steps).toBeGreaterThan(who === "standby" ? 2 : 5);
    });

    test("of a rollback with data lets no revision run on the data of the other", async () => {
      const shop = await start();
      shop.write("1");
      const mixed: string[] = [];
      /**
       * The data begin with the number of their revision. The API can do nothing without the
       * database.
       */
      const check = (): void => {
        const programs = shop.programs();
        if (!programs.some((each) => each.startsWith("db:"))) return;
        const numbers = [
          ...programs.map((each) => each.at(-1)),
          ...shop.texts().map((text) => text?.[0]),
        ];
        if (new Set(numbers).size > 1) mixed.push(`${programs.join()} on ${shop.texts().join()}`);
      };
      let steps = 0;
      for (let isCrashed = true; isCrashed; steps++) {
        const later = `2${steps.toString(36)}`;
        shop.onStart = () => undefined;
        const second = await shop.deploy({ every: "1m", version: 2, database: 2, migratesTo: "2" });
        expect([steps, second.state, ...shop.texts()]).toEqual([steps, "deployed", "2", "2"]);
        shop.write(later);
        shop.onStart = check;
        await shop.submit({ withData: true });
        isCrashed = await crashAfter(shop, steps, () => shop.deployment?.data?.phase === "done");
        const { state, failure } = await shop.untilDeployed();
        expect([steps, state, failure, mixed]).toEqual([steps, "deployed", undefined, []]);
        await shop.untilRunning("api:1", "db:1");
        expect(shop.texts()).toEqual(["1", "1"]);
        expect(shop.asides().slice(2 * steps)).toEqual([later, later]);
      }
      expect(steps).toBeGreaterThan(who === "standby" ? 2 : 5);
    });
  },
);
