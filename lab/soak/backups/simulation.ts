// Off-site backups, while volumes, settings, keys and leaders change, and the bucket fails.
import { createRandom, type Random, type SeedOutcome } from "@waggle/simkit";
import { Model, VOLUME_NAMES } from "./model.ts";
import { PERIOD_MS, Site, type Version } from "./site.ts";
import { Storage } from "./storage.ts";
import { User } from "./user.ts";

const STEPS = 30;
const [FULL_BYTES, WIPED_BYTES] = [120_000, 100];
/** Longer than the longest delay after a failure. */
const RECOVERY_MS = 4_000_000;

class Run {
  readonly coverage = new Map<string, number>();
  readonly trace: string[] = [];
  readonly #random: Random;
  readonly #storage: Storage;
  readonly #site: Site;
  readonly #model: Model;
  readonly #user: User;
  #serial = 0;

  constructor(seed: number) {
    this.#random = createRandom(seed);
    this.#storage = new Storage(this.#random.fork("storage"));
    this.#site = new Site(this.#storage);
    this.#model = new Model(this.#site, this.#storage);
    this.#user = new User(this.#site);
  }

  /** Returns the rule that is broken, if any. */
  async run(): Promise<string | undefined> {
    const [random, site] = [this.#random, this.#site];
    try {
      await site.start();
      await site.addVolume("rows", this.#newVersion(++this.#serial, FULL_BYTES));
      await this.#user.setUp(this.#drawKeep());
      for (let step = 0; step < STEPS; step++) {
        await site.clock.advance(random.range(0, random.pick([10_000, 60_000, 2 * PERIOD_MS])));
        const violation = await this.#model.check(this.#user.safe);
        if (violation !== undefined) return violation;
        const act = random.chance(0.55) ? this.#changeVolume() : this.#changeOther();
        this.#say(await act);
      }
      return await this.#checkRecovery();
    } finally {
      site.stop();
      this.#user.close();
    }
  }

  async #changeVolume(): Promise<string> {
    const [random, site] = [this.#random, this.#site];
    const name = random.pick(VOLUME_NAMES);
    const volume = site.volumes.get(name);
    if (volume === undefined) {
      await site.addVolume(name, this.#newVersion(++this.#serial, FULL_BYTES));
      return `create: ${name}`;
    }
    const act = random.pick([
      "write",
      "write",
      "wipe",
      "fail",
      "heal",
      "remove",
      "exclude",
    ] as const);
    if (act === "remove") await site.removeVolume(name);
    else if (act === "heal") volume.health = "good";
    else if (act === "fail") volume.health = random.pick(["unreadable", "torn", "lost"] as const);
    else if (act === "exclude") {
      const isExcluded = (await this.#status()).exclude.includes(name);
      await this.#user.update(isExcluded ? { excludeRm: [name] } : { excludeAdd: [name] });
    } else {
      const bytes = act === "wipe" ? WIPED_BYTES : FULL_BYTES;
      volume.version = this.#newVersion(volume.version.life, bytes);
    }
    return `${act}: ${name} (${volume.health})`;
  }

  async #changeOther(): Promise<string> {
    const [random, site, storage, user] = [this.#random, this.#site, this.#storage, this.#user];
    const interrupt = async (): Promise<void> => {
      await site.api.runOffsite({ resume: false });
      await site.clock.advance(random.range(0, 10_000));
      site.changeLeader();
    };
    const acts: Record<string, () => unknown> = {
      run: () => site.api.runOffsite({ resume: false }),
      "new leader": () => site.changeLeader(),
      "new leader during a backup": interrupt,
      "bucket fails": () => (storage.failureRate = random.pick([0.1, 0.3, 1])),
      "bucket denies": () =>
        (storage.denied = random.pick(["read", "read", "delete", "abort", "put"] as const)),
      "bucket heals": () => this.#healBucket(),
      "bucket returns": () => this.#healBucket(),
      keep: () => user.update({ keep: this.#drawKeep() }),
      credentials: () => user.changeCredentials(`secret${++this.#serial}`),
      "new key": () => user.changeKey(),
      "set again": async () => {
        const url = random.chance(0.2)
          ? `s3://bucket/p${++this.#serial}`
          : (await this.#status()).url;
        await user.setAgain(
          url,
          this.#drawKeep(),
          random.pick(["same", "missing", "other"] as const),
        );
      },
      confirm: () => this.#confirmShrinks(),
    };
    const name = random.pick(Object.keys(acts));
    await acts[name]!();
    return name;
  }

  async #confirmShrinks(): Promise<void> {
    const { api } = this.#site;
    const { backups, details } = (await api.getOffsite())!;
    for (const { name, shrinks } of [...backups, ...(details?.unchecked ?? [])]) {
      if (shrinks !== undefined) await api.confirmOffsite({ name });
    }
    if (this.#model.awaitsConfirmation) this.#say("shrink confirmed");
    this.#model.confirmShrinks();
  }

  /** With a good bucket, backups go on, and `keep` or a reason explains each stored one. */
  async #checkRecovery(): Promise<string | undefined> {
    const { api, clock } = this.#site;
    this.#healBucket();
    await clock.advance(RECOVERY_MS + PERIOD_MS - ((clock.now() + RECOVERY_MS) % PERIOD_MS) - 1);
    const violation = await this.#model.check(this.#user.safe);
    if (violation !== undefined) return violation;
    const { backups, problem, details } = (await api.getOffsite())!;
    if (problem === "failed" || problem === "late") return `5. backups stay ${problem}`;
    const { url, keep, keptFor = {} } = details!;
    const series = /-\w+-/.exec(backups[0]!.name)![0];
    const stored = [...this.#storage.objects.keys()]
      .filter((each) => each.startsWith(url) && each.includes(series) && each.endsWith(".backup"))
      .map((each) => each.slice(url.length + 1));
    const unexplained = stored.filter((name) => (keptFor[name] ?? []).length === 0);
    if (unexplained.length < stored.length) this.#say("kept for a reason");
    const complete = backups.filter(({ isPartial }) => !isPartial).map(({ name }) => name);
    const counted = [...stored.sort().slice(-keep), ...complete.slice(-keep)];
    const surplus = unexplained.find((name) => !counted.includes(name));
    return surplus && `5. no reason is given for ${surplus}`;
  }

  #healBucket(): void {
    this.#storage.failureRate = 0;
    this.#storage.denied = undefined;
  }

  async #status() {
    return (await this.#site.api.getOffsite())!.details!;
  }

  #newVersion(life: number, bytes: number): Version {
    return { life, number: ++this.#serial, bytes };
  }

  #drawKeep(): number {
    return this.#random.pick([1, 1, 2, 3]);
  }

  #say(text: string): void {
    const [kind = text] = text.split(":");
    this.coverage.set(kind, (this.coverage.get(kind) ?? 0) + 1);
    const stored = [...this.#storage.objects.keys()].flatMap(
      (url) => /(\d+)\.backup$/.exec(url)?.[1] ?? [],
    );
    this.trace.push(
      `${Math.round(this.#site.clock.now() / 1_000)} s ${text}; bucket: ${stored.join(" ")}`,
    );
  }
}

type Outcome = SeedOutcome & { readonly facts: Pick<Run, "coverage" | "trace"> };

export async function runBackupsSeed(seed: number): Promise<Outcome> {
  const run = new Run(seed);
  const violation = await run.run().catch(String);
  const facts = { coverage: run.coverage, trace: run.trace };
  return violation === undefined
    ? { ok: true, events: run.trace.length, facts }
    : { ok: false, violation, facts };
}
