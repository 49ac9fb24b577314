import type { Random } from "@waggle/simkit";
import { refuse } from "../run.ts";
import type { Swarm } from "../swarm.ts";
import { DATABASE, STACK } from "./project.ts";

const TABLE = "create table if not exists one_offs (number int)";
const PSQL = ["psql", "-h", "db", "-tAq", "-c", TABLE];

/**
 * The one-off commands of the user. Each adds a row with its number, so a second run would show.
 */
export class OneOffs {
  readonly #swarm: Swarm;
  #count = 0;

  constructor(swarm: Swarm) {
    this.#swarm = swarm;
  }

  /** The laptop vanishes during every second command. A fault may let the others fail. */
  async run(random: Random): Promise<void> {
    const vanishes = random.chance(0.5);
    const insert = `insert into one_offs values (${++this.#count})`;
    // An abandoned command with the volume would block moves for a minute.
    const service = vanishes ? `${STACK}_migrate` : DATABASE;
    const args = [
      "once",
      service,
      ...PSQL,
      "-c",
      insert,
      "-c",
      `select pg_sleep(${vanishes ? 600 : 3})`,
    ];
    await this.#swarm.laptop.try(
      args,
      undefined,
      vanishes ? random.range(1_000, 10_000) : undefined,
    );
  }

  /** Waits until no command is left. @throws if one has run twice. */
  async check(): Promise<void> {
    const { laptop, run } = this.#swarm;
    const repeated = await run.until("the user to run a one-off command", () =>
      laptop.run([
        "once",
        DATABASE,
        ...PSQL,
        "-c",
        "select number from one_offs group by 1 having count(*) > 1",
      ]),
    );
    if (repeated.trim() !== "") throw new Error(`one-off commands have run twice: ${repeated}`);
    await run.until("the one-off commands to be removed", async () => {
      const filters = { label: "waggle.one-off" };
      const left = await this.#swarm.ask(({ tasks }) => tasks.list({ filters }));
      refuse(left.map(({ ID, Status }) => `task ${ID} is ${Status.State}`));
    });
  }
}
