import { setTimeout as sleep } from "node:timers/promises";
import { megabytesOf, type PartOptions, type Report, row, seconds, textRow } from "../figures.ts";
import { Postgres } from "./postgres.ts";
import { measureRoom } from "./room.ts";
import type { Site } from "./site.ts";

const STATES = 24;
const KEEP = "7d";
/** Transactions run for this time between two copies. */
const BETWEEN_COPIES_MS = 5_000;

/**
 * Measures what points in time cost: room beside restic, pauses beside copies without points, and a
 * restore beside a move.
 */
export async function measurePoints(
  site: Site,
  { rounds, megabytes, isQuick, say }: PartOptions & { readonly megabytes: number },
): Promise<Report> {
  say(`points in time of PostgreSQL of ${megabytes} MB`);
  const postgres = await Postgres.start(site, site.worker("plain"), megabytes);
  const pauses = () => measurePauses(site, postgres, { rounds, say });
  const { Bytes: size } = await site.copy(postgres.name);
  // A store without `keep` loses its points. So those pauses come before and after the others.
  const withoutPoints = await pauses();
  site.keep = KEEP;
  const room = await measureRoom(site, postgres, { states: isQuick ? 3 : STATES, say });
  const withPoints = await pauses();
  site.keep = undefined;
  await site.copy(postgres.name);
  withoutPoints.push(...(await pauses()));
  site.keep = KEEP;
  const away = await measureOutages(site, postgres, { rounds, say });
  site.keep = undefined;
  await site.remove(postgres.name);

  const { added, first, points, states } = room;
  const beside = (bytes: typeof added): string =>
    `${megabytesOf(bytes.waggle)}; restic ${megabytesOf(bytes.restic)}`;
  return {
    rows: [
      textRow(`room for the first state of ${megabytesOf(size)}`, beside(first)),
      textRow(`room for ${states} further states`, beside(added)),
      textRow(`room of the ${points.count} earlier points alone`, megabytesOf(points.bytes)),
      row("pause without points", withoutPoints),
      row(`pause with ${states} points`, withPoints),
      row("away during a restore of the point before", away.restoresMs),
      row("away during a move to the standby", away.movesMs),
    ],
    json: { size, room, pausesMs: { withoutPoints, withPoints }, away },
  };
}

type Rounds = Pick<PartOptions, "rounds" | "say">;

function measurePauses(site: Site, postgres: Postgres, { rounds, say }: Rounds): Promise<number[]> {
  return postgres.underLoad(async () => {
    const pausesMs: number[] = [];
    while (pausesMs.length < rounds) {
      await sleep(BETWEEN_COPIES_MS);
      pausesMs.push((await site.copy(postgres.name)).PauseMs);
      say(`keep ${site.keep ?? "nothing"}: paused for ${seconds(pausesMs.at(-1)!)}`);
    }
    return pausesMs;
  });
}

/** Restores and moves take turns. Each move goes to the standby's node. */
async function measureOutages(site: Site, postgres: Postgres, { rounds, say }: Rounds) {
  const { volumes } = site.api;
  const { name } = postgres;
  const timeAway = (begin: () => ReturnType<typeof volumes.move>): Promise<number> =>
    postgres.underLoad(() => postgres.timeAway(async () => volumes.waitForMove(await begin())));
  const [restoresMs, movesMs] = [[] as number[], [] as number[]];
  for (let round = 1; round <= rounds; round += 1) {
    await postgres.underLoad(async () => {
      await site.copy(name);
      await site.copy(name);
    });
    const points = (await volumes.history(name)).Entries.filter(({ Store }) => Store !== undefined);
    restoresMs.push(await timeAway(() => volumes.restore(name, points[1]!.ID)));
    const { Node: standby } = await site.copy(name);
    movesMs.push(await timeAway(() => volumes.move(name, standby.ID, { replace: true })));
    const [restore, move] = [restoresMs, movesMs].map((times) => seconds(times.at(-1)!));
    say(`round ${round}: away for ${restore} in a restore, and for ${move} in a move`);
  }
  return { restoresMs, movesMs };
}
