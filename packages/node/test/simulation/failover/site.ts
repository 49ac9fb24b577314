import type { DeployRequest, Finding } from "@waggle/swarm-manager";
import { type NodeSpec, type Volume, volumeNamed } from "@waggle/swarm-state";
import { createSimulatedSwarm } from "../../../src/testing/index.ts";
import type {
  SimulatedHost,
  SimulatedSwarm,
  SimulatedSwarmOptions,
} from "../../../src/testing/index.ts";
import { SHOP } from "../shop.ts";
import { Application, type Role } from "./application.ts";
import { FILES, ROWS, type Settings, specOf } from "./stack.ts";

// Nodes load this code on demand, and virtual time must not pass meanwhile.
await import("../../../src/protocols/volumes/client.ts");
await import("../../../src/membership/backup/create-backup.ts");
await import("../../../../swarm-manager/src/features/stacks/explain.ts");
await import("@waggle/swarm-manager/internal");

export const STEP_MS = 500;

export interface SiteOptions extends SimulatedSwarmOptions {
  readonly settings: Settings;
  /** The number of the host that gets the volumes. Default: the last. */
  readonly home?: number;
}

/** A swarm that runs the stack, as its users and its operator see it. */
export class Site {
  swarm!: SimulatedSwarm;
  readonly settings: Settings;
  readonly application: Application;
  /** What has happened, for the report of a violation. */
  readonly transcript: string[] = [];
  /** The last revision that was submitted. */
  version = 1;
  readonly #brokenLinks = new Set<string>();

  private constructor(settings: Settings) {
    this.settings = settings;
    this.application = new Application(settings, (a, b) => this.isLinked(a, b));
  }

  static async start({ settings, home, ...options }: SiteOptions): Promise<Site> {
    const site = new Site(settings);
    const swarm: SimulatedSwarm = await createSimulatedSwarm({
      ...options,
      onProgram: (host, event) => site.application.onProgram(host, event, swarm.nowMs),
    });
    site.swarm = swarm;
    site.#keepWorking();
    const others = swarm.hosts.filter(({ number }) => number !== (home ?? swarm.hosts.length));
    const { web, worker, ...withVolumes } = settings;
    for (const host of others) await swarm.settle(site.setAvailability(host, "pause"));
    await swarm.settle(site.deploy({ spec: specOf(withVolumes, 1) }));
    for (const host of others) await swarm.settle(site.setAvailability(host, "active"));
    if (web ?? worker) await swarm.settle(site.deploy({ spec: specOf(settings, 1) }));
    return site;
  }

  get control() {
    const control = this.swarm.leader?.manager?.control;
    if (control === undefined) throw new Error("there is no leader");
    return control;
  }

  get view() {
    return this.swarm.leader?.manager?.store.view();
  }

  get roles(): Role[] {
    return (["db", "web", "worker", "files"] as const).filter((role) => this.settings[role]);
  }

  get volumeNames(): string[] {
    return this.settings.files ? [ROWS, FILES] : [ROWS];
  }

  get deployment() {
    return this.view?.byName("stack", SHOP)?.deployment;
  }

  get home(): SimulatedHost {
    return this.hostOf(this.volume()?.nodeId)!;
  }

  get standby(): SimulatedHost | undefined {
    return this.hostOf(this.volume()?.standby?.copy?.nodeId);
  }

  volume(name = ROWS): Volume | undefined {
    return this.view && volumeNamed(this.view, name);
  }

  hostOf(id: string | undefined): SimulatedHost | undefined {
    return this.swarm.hosts.find(({ nodeId }) => nodeId === id);
  }

  say(text: string): void {
    this.transcript.push(`${(this.swarm.nowMs / 1_000).toFixed(1)} ${text}`);
    this.swarm.record("user", text);
  }

  breakLink(from: SimulatedHost, to: SimulatedHost): void {
    this.swarm.network.cut(from, to);
    this.#brokenLinks.add(`${from.number} ${to.number}`).add(`${to.number} ${from.number}`);
  }

  cutOff(host: SimulatedHost): void {
    for (const other of this.swarm.hosts.filter((each) => each !== host)) {
      this.breakLink(host, other);
      this.breakLink(other, host);
    }
  }

  isLinked(a: SimulatedHost, b: SimulatedHost): boolean {
    return !this.#brokenLinks.has(`${a.number} ${b.number}`);
  }

  heal(): void {
    this.swarm.network.heal();
    this.#brokenLinks.clear();
  }

  /** Whether `volume ls` shows `failover armed` for all volumes. */
  async isArmed(): Promise<boolean> {
    const volumes = await this.swarm.leader?.client.volumes.list().catch(() => undefined);
    return this.volumeNames.every((name) =>
      volumes?.some(({ Name, Standby }) => Name === name && Standby?.AutoFailover?.Armed),
    );
  }

  /** The findings of `explain stack`. */
  async explain(): Promise<readonly Finding[]> {
    return (await this.control.explainStack(SHOP)).findings;
  }

  async setAvailability({ nodeId = "" }: SimulatedHost, availability: NodeSpec["availability"]) {
    const { id, version, spec } = this.view!.get("node", nodeId)!;
    await this.control.updateNode({ id, version, spec: { ...spec, availability } });
  }

  /** Resolves to the last deployment when it has ended. That may be an automatic rollback. */
  async deploy(request: Omit<DeployRequest, "name">) {
    const { number } = await this.control.deployStack({ name: SHOP, ...request });
    const hasEnded = () => {
      const { number: latest = 0, state } = this.deployment ?? {};
      return latest >= number && state !== "deploying";
    };
    while (!hasEnded()) await this.swarm.sleep(STEP_MS);
    return this.deployment!;
  }

  /** Lets time pass until `isTrue`. Returns whether that came in time. */
  async until(seconds: number, isTrue: () => unknown): Promise<boolean> {
    const endMs = this.swarm.nowMs + seconds * 1_000;
    while (!(await this.swarm.settle(Promise.resolve(isTrue())))) {
      if (this.swarm.nowMs >= endMs) return false;
      await this.swarm.advance(STEP_MS);
    }
    return true;
  }

  #keepWorking(): void {
    this.application.step(this.swarm.nowMs);
    this.swarm.setTimer(STEP_MS, () => this.#keepWorking());
  }
}
