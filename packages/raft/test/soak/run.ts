import type { Random } from "@waggle/simkit";
import type { ClientOperation } from "./known-outcomes.ts";
import { setTimeout as sleep } from "node:timers/promises";
import { checkLinearizable, mapModel } from "@waggle/simkit";
import { ClientHistory } from "../../src/testing/index.ts";
import { Client, type ClientParts } from "./client.ts";
import { Group } from "./group.ts";
import { withKnownOutcomes } from "./known-outcomes.ts";
import { Troublemaker } from "./troubles.ts";

const MEMBERS = 5;
const CLIENTS_PER_MEMBER = 4;
/** Within so many milliseconds after the end of all trouble, every member must have everything. */
const RECOVERY_MS = 30_000;
/** Milliseconds between two lines of progress. */
const PROGRESS_MS = 5_000;
/** Operations of an unexplained history that are shown, and characters of each. */
const STUCK_SHOWN = 20;
const OPERATION_CHARACTERS = 300;

export interface RunOptions {
  /** Where the members keep what is theirs. */
  readonly directory: string;
  readonly seconds: number;
  readonly random: Random;
  readonly onProgress: (line: string) => void;
}

/** One group under fire, and all that its clients saw. */
export class Run {
  readonly #options: RunOptions;
  readonly #parts: ClientParts;
  readonly #clients: readonly Client[];
  readonly #troublemaker: Troublemaker;
  readonly #over = new AbortController();

  private constructor(options: RunOptions, group: Group) {
    const { random } = options;
    const history: ClientParts["history"] = new ClientHistory(() => performance.now());
    this.#options = options;
    this.#parts = { group, history, ownKeys: new Set() };
    this.#troublemaker = new Troublemaker({
      group,
      random: random.fork("troubles"),
      done: () => history.counts.done,
      recoveryMs: RECOVERY_MS,
      over: this.#over.signal,
    });
    this.#clients = group.members.flatMap((home) =>
      Array.from({ length: CLIENTS_PER_MEMBER }, (_, at) => {
        const name = `c${home.id}.${at}`;
        return new Client(name, home, { parts: this.#parts, random: random.fork(name) });
      }),
    );
  }

  static async open(options: RunOptions): Promise<Run> {
    return new Run(options, await Group.open(options.directory, MEMBERS));
  }

  /** Everything that clients asked for and got, as it was recorded. */
  operations(): readonly ClientOperation[] {
    return this.#parts.history.operations();
  }

  /** Resolves with what is wrong; with nothing when all held. */
  async go(): Promise<readonly string[]> {
    const { group } = this.#parts;
    for (const member of group.members) member.start();
    await this.#catchUp();
    if (group.faults.length > 0) return group.faults;
    const work = [
      this.#troublemaker.run(),
      ...this.#clients.map((client) => client.run(this.#over.signal)),
    ];
    let leftMs = this.#options.seconds * 1_000;
    while (leftMs > 0 && group.faults.length === 0) {
      await sleep(Math.min(PROGRESS_MS, leftMs));
      leftMs -= PROGRESS_MS;
      this.#options.onProgress(this.#progress());
    }
    this.#over.abort();
    await Promise.all(work);
    await this.#catchUp();
    return [...group.faults, ...this.#violations()];
  }

  /** Ends all processes. */
  async stop(): Promise<void> {
    this.#over.abort();
    for (const client of this.#clients) client.close();
    await this.#parts.group.stop();
  }

  /**
   * What is there, read from every member, is part of the history: nothing acknowledged can be lost
   * unseen.
   */
  async #catchUp(): Promise<void> {
    const { faults } = this.#parts.group;
    const first = this.#clients.filter((_, at) => at % CLIENTS_PER_MEMBER === 0);
    const whole = await Promise.all(first.map((client) => client.catchUp(RECOVERY_MS)));
    for (const [at, isWhole] of whole.entries()) {
      if (!isWhole) {
        faults.push(`member ${at + 1} did not catch up within ${RECOVERY_MS / 1_000} s`);
      }
    }
  }

  #violations(): readonly string[] {
    const verdict = checkLinearizable(mapModel(), withKnownOutcomes(this.operations()));
    if (verdict.kind === "linearizable") return [];
    if (verdict.kind === "undecided") return [`the checker gave up on ${verdict.partition}`];
    const stuck = verdict.stuck
      .slice(0, STUCK_SHOWN)
      .map((operation) => JSON.stringify(operation).slice(0, OPERATION_CHARACTERS));
    return [
      [`not linearizable: nothing explains these calls on ${verdict.partition}`, ...stuck].join(
        "\n  ",
      ),
    ];
  }

  #progress(): string {
    const { history, group } = this.#parts;
    const { done, refused, unknown } = history.counts;
    const work = `${done} operations, ${refused} refused, ${unknown} unknown`;
    const events = `${group.terms} leaders, ${group.restores} snapshots received`;
    const troubles = [...this.#troublemaker.counts].map(([name, count]) => `${name} ${count}`);
    return `${work}; ${events}; ${troubles.join(", ")}`;
  }
}
