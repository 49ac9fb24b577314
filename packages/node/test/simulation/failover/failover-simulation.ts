// A stack with automatic failover loses machines and links, while an operator runs commands.
import { createRandom, type Random } from "@waggle/simkit";
import { messageOf } from "../../../src/base/errors.ts";
import type { SimulatedHost } from "../../../src/testing/index.ts";
import type { SwarmOutcome } from "../swarm-simulation.ts";
import { type CommandName, COMMANDS } from "./commands.ts";
import {
  check,
  checkSchema,
  hasGivenUpAlone,
  incomplete,
  missingWithout,
  unplacedOf,
  Violation,
} from "./rules.ts";
import { Site, STEP_MS } from "./site.ts";
import { drawSettings, EVERY_SECONDS } from "./stack.ts";

const SHAPES = [
  { managers: 3, workers: 0, home: 1 },
  { managers: 3, workers: 0 },
  { managers: 3, workers: 1 },
  { managers: 1, workers: 2 },
];

const COMMAND_NAMES = ["deploy", "deploy", ...Object.keys(COMMANDS)] as CommandName[];

/** The faults of one seed, and the checks of the rules. */
class Run {
  readonly coverage = new Map<string, number>();
  readonly #site: Site;
  readonly #random: Random;
  readonly #commands: CommandName[] = [];
  #openCommands = 0;
  #violation: Violation | undefined;
  /** The machines that are lost, and whether a link is broken. */
  readonly #lost = new Set<SimulatedHost>();
  #hasBrokenLink = false;
  #hasAdapted = false;

  constructor(site: Site, random: Random) {
    this.#site = site;
    this.#random = random;
  }

  async run(): Promise<void> {
    const [site, random] = [this.#site, this.#random];
    check(site.deployment?.state === "deployed", "the stack is deployed");
    if (random.chance(0.6)) await site.swarm.settle(this.#command("deploy"));
    await site.until(10, () => site.isArmed());
    if (site.settings.labels !== undefined && random.chance(0.5)) await this.#ageCopy();
    if (random.chance(0.6)) {
      void this.#command(random.pick(COMMAND_NAMES));
      await site.swarm.advance(random.range(0, random.pick([300, 3_000, 10_000])));
    }
    if (random.chance(0.25)) {
      site.swarm.setTimer(random.range(0, 45_000), () => {
        void this.#command(random.pick(COMMAND_NAMES));
      });
    }
    await this.#fault();
    if (random.chance(0.3)) await this.#fault();
    await this.#repair();
    if (this.#violation !== undefined) throw this.#violation;
  }

  /** Lets the copies fail for about as long as `max_age` allows. */
  async #ageCopy(): Promise<void> {
    const { swarm, home } = this.#site;
    this.#say("failing copies", "the copies need too long a pause");
    home.tasks.volumes.stores.pauseMs = 8_000;
    await swarm.advance(this.#random.range(35_000, 55_000));
    home.tasks.volumes.stores.pauseMs = 0;
  }

  async #fault(): Promise<void> {
    const random = this.#random;
    const choice = random.next();
    if (choice < 0.6) await this.#loseMachine();
    else if (choice < 0.85) await this.#breakLink();
    else await this.#loseNetwork();
    await checkSchema(this.#site);
  }

  async #loseMachine(): Promise<void> {
    const [site, random] = [this.#site, this.#random];
    const { swarm, application } = site;
    const hosts = swarm.hosts.filter((host) => !this.#lost.has(host));
    const home = application.database?.host;
    const host = home && !this.#lost.has(home) && random.chance(0.6) ? home : random.pick(hosts);
    const kind = random.pick(["power cut", "power cut", "partition"] as const);
    // A broken link between two other machines is a fault of its own.
    const others = swarm.hosts.filter((other) => other !== host);
    const areOthersLinked = others.every((a) =>
      others.every((b) => this.#lost.has(a) || this.#lost.has(b) || site.isLinked(a, b)),
    );
    const isArmed = (await swarm.settle(site.isArmed())) && areOthersLinked;
    const [wasWhole, commands] = [incomplete(site).length === 0, this.#openCommands];
    const isOnlyManager = host.manager?.managers().length === 1;
    // The managers have had time to adapt to an earlier loss.
    const isSingle = !this.#hasBrokenLink && (this.#lost.size === 0 || this.#hasAdapted);
    this.#say(kind, `${kind} of ${this.#describe(host)}, ${isArmed ? "armed" : "not armed"}`);
    this.#lost.add(host);
    if (kind === "power cut") host.crash("power");
    else site.cutOff(host);

    this.#hasAdapted = false;
    if (isSingle && host !== home) {
      await this.#checkDatabaseRuns(await this.#watchDatabase(30));
      this.#hasAdapted = site.swarm.leader !== undefined && site.swarm.leader !== host;
    }
    // Some second faults hit the failover itself.
    if (random.chance(0.15)) return this.#loseStandbyDuringFailover();
    if (!isArmed || isOnlyManager || !(wasWhole || commands > 0)) return swarm.advance(20_000);
    const hadVolume = site.volumeNames.some((name) => site.volume(name)?.nodeId === host.nodeId);
    // The status of a volume says nothing about the room for the tasks of other machines.
    const missing = () =>
      missingWithout(site, host).filter(
        (role) => (hadVolume && this.#commands.length === 0) || unplacedOf(site, role) === 0,
      );
    // A drain meanwhile takes a second machine away.
    const answers = () => missing().length === 0 || this.#commands.includes("drain");
    const hasAnswered = await site.until(this.#commands.length > 0 ? 150 : 60, answers);
    check(hasAnswered, "1. an armed site survives the loss of a machine", missing().join());
    if (site.volume()?.standby?.lastFailover !== undefined) this.#count("failover");
  }

  async #loseStandbyDuringFailover(): Promise<void> {
    const site = this.#site;
    if (!(await site.until(40, () => site.volume()?.standby?.lease?.state === "revoked"))) return;
    const { standby, home } = site;
    const hasBegun = () => site.volume()?.move !== undefined || site.home !== home;
    for (let ms = 0; ms < 10_000 && site.view && !hasBegun(); ms += 20) {
      await site.swarm.advance(20);
    }
    if (standby === undefined || this.#lost.has(standby) || site.home !== home) return;
    this.#say("standby lost in a failover", `power cut of ${standby.name}; ${home.name} returns`);
    standby.crash("power");
    this.#lost.add(standby).delete(home);
    site.heal();
    if (!home.isStarted) await site.swarm.settle(home.start());
    if (this.#lost.size > 1 || this.#commands.length > 0) return;
    const resumes = await site.until(45, () => site.application.database);
    check(resumes, "2. a database resumes when its machine returns");
  }

  async #breakLink(): Promise<void> {
    const [site, random] = [this.#site, this.#random];
    const { swarm, application } = site;
    const from =
      (random.chance(0.7) ? application.database?.host : undefined) ?? random.pick(swarm.hosts);
    const to = random.pick(swarm.hosts.filter((host) => host !== from));
    const isSingle = this.#isUndisturbed;
    const { database } = application;
    const lostBefore = database && application.confirmed - application.read(database.host).rows;
    this.#say("broken link", `broken link: ${this.#describe(from)}, ${this.#describe(to)}`);
    this.#hasBrokenLink = true;
    if (random.chance(0.85)) site.breakLink(from, to);
    site.breakLink(to, from);
    if (!isSingle) return swarm.advance(30_000);
    const hasStopped = await this.#watchDatabase(random.pick([40, 40, 170]));
    const now = application.database;
    if (lostBefore !== undefined && now !== undefined && this.#commands.length === 0) {
      const lost = application.confirmed - application.read(now.host).rows - lostBefore;
      const lostSeconds = (lost * STEP_MS) / 1_000;
      check(lostSeconds <= EVERY_SECONDS, "4. a broken link costs no more than a power cut");
    }
    await this.#checkDatabaseRuns(hasStopped);
  }

  async #loseNetwork(): Promise<void> {
    const site = this.#site;
    const seconds = this.#random.pick([8, 20, 27, 40]);
    this.#say("outage of the network", `the network is away for ${seconds} s`);
    for (const host of site.swarm.hosts) site.cutOff(host);
    await site.swarm.advance(seconds * 1_000);
    // The managers know of this outage, so it excuses no program.
    if (this.#isUndisturbed) site.application.cutOff.clear();
    await this.#repair();
  }

  /** Lets this time pass. Returns whether a database that ran has stopped meanwhile. */
  async #watchDatabase(seconds: number): Promise<boolean> {
    const { swarm, application } = this.#site;
    const { database } = application;
    const endMs = swarm.nowMs + seconds * 1_000;
    const hasChanged = await this.#site.until(seconds, () => application.database !== database);
    await swarm.advance(Math.max(0, endMs - swarm.nowMs));
    return hasChanged && database !== undefined;
  }

  /** Rule 3. A command may stop the database, but a fault must not keep it down. */
  async #checkDatabaseRuns(hasStopped: boolean): Promise<void> {
    const site = this.#site;
    const rule = "3. the loss of a machine or link stops no database on another machine";
    check(!hasStopped || this.#commands.length > 0, rule);
    const isStranded = () => {
      const { swarm, home } = site;
      const hasLeader = swarm.leader !== undefined && !this.#lost.has(swarm.leader);
      return !hasLeader || this.#lost.has(home) || unplacedOf(site, "db") > 0;
    };
    // Without a session, its node cannot learn of the next task.
    const hasNoManager = this.#hasBrokenLink && site.view?.countBy("node", "role", "manager") === 1;
    const runs = () => hasNoManager || site.application.database !== undefined || isStranded();
    check(await site.until(90, runs), rule);
  }

  /** Brings back all machines and links, and checks rule 2. */
  async #repair(): Promise<void> {
    const site = this.#site;
    const { swarm } = site;
    site.say("all machines and links are back");
    site.heal();
    this.#lost.clear();
    this.#hasBrokenLink = false;
    await swarm.settle(Promise.all(swarm.hosts.flatMap((h) => (h.isStarted ? [] : h.start()))));
    const isQuiet = async (): Promise<boolean> => {
      const nodes = [...(site.view?.list("node") ?? [])];
      const drained = nodes.find(({ spec }) => spec.availability === "drain");
      if (drained) await site.setAvailability(site.hostOf(drained.id)!, "active").catch(() => 0);
      return (
        nodes.length > 0 &&
        nodes.every(({ status }) => status.state === "ready") &&
        this.#openCommands === 0 &&
        site.deployment?.state !== "deploying" &&
        site.volumeNames.every((name) => site.volume(name)?.move === undefined) &&
        incomplete(site).length === 0
      );
    };
    const rule = "2. all runs again when all machines and links are back";
    check(await site.until(150, isQuiet), rule, incomplete(site).join());
    const { state, failure } = site.deployment!;
    const isUntouched = /no service was changed/i.test(failure?.message ?? "");
    const isExcused = site.roles.some(
      (role) => failure?.service === `shop_${role}` && hasGivenUpAlone(site, role),
    );
    check(
      state === "deployed" || isUntouched || isExcused,
      "2. a deployment is finished or undone",
    );
    await checkSchema(site);
  }

  /** Runs a command. Never rejects. */
  async #command(name: CommandName): Promise<void> {
    const site = this.#site;
    if (site.swarm.leader === undefined || this.#openCommands > 0) return;
    this.#say(name, name);
    this.#commands.push(name);
    this.#openCommands += 1;
    const report = await COMMANDS[name](site, this.#random).catch((error: unknown) => {
      if (error instanceof Violation) this.#violation ??= error;
      return `error: ${messageOf(error)}`;
    });
    site.say(`${name}: ${report}`);
    this.#openCommands -= 1;
    // What has ended before a fault does not excuse its effects.
    if (this.#isUndisturbed && name === "deploy") this.#commands.pop();
  }

  get #isUndisturbed(): boolean {
    return this.#lost.size === 0 && !this.#hasBrokenLink;
  }

  #describe(host: SimulatedHost): string {
    const { swarm, home, standby } = this.#site;
    const roles = Object.entries({ leader: swarm.leader, home, standby });
    const own = roles.filter(([, other]) => other === host).map(([role]) => role);
    return `${host.name} (${own.join(", ")})`;
  }

  #say(kind: string, text: string): void {
    this.#count(kind);
    this.#site.say(text);
  }

  #count(kind: string): void {
    this.coverage.set(kind, (this.coverage.get(kind) ?? 0) + 1);
  }
}

/** Runs one seed. A violation has the broken rule, all faults and commands, and the problems. */
export async function runFailoverSeed(seed: number): Promise<SwarmOutcome> {
  const random = createRandom(seed).fork("site");
  const options = { seed, ...random.pick(SHAPES), settings: drawSettings(random) };
  const site = await Site.start(options);
  const { swarm, application, transcript } = site;
  const run = new Run(site, random);
  const error = await run.run().catch(messageOf);
  const violation = application.violation ?? error;
  const facts = { digest: swarm.digest(), coverage: run.coverage, trace: swarm.trace };
  if (violation === undefined) return { ok: true, events: swarm.trace.length, facts };
  const findings = await swarm.settle(site.explain()).catch(() => []);
  const problems = findings.filter(({ severity }) => severity === "problem");
  const lines = [JSON.stringify(options), ...transcript, ...problems.map(({ text }) => text)];
  return { ok: false, violation: [violation, ...lines].join("\n  "), facts };
}

/** The same as lines of text, with the logs of the nodes. */
export async function traceFailoverSeed(seed: number): Promise<string[]> {
  return [...(await runFailoverSeed(seed)).facts.trace];
}
