import type { Random } from "@waggle/simkit";
import type { ControlApi } from "@waggle/swarm-manager";
import type { ClusterSpec, NodeRole } from "@waggle/swarm-state";
import { codeOf } from "../../src/base/errors.ts";
import { formatUnlockKey } from "../../src/base/identity/autolock.ts";
import type { SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";
import { DATA_DIRECTORY } from "../../src/testing/host.ts";

const HOSTS_MAX = 7;
const HOUR_MS = 3_600_000;

export interface OperatorOptions {
  readonly swarm: SimulatedSwarm;
  readonly random: Random;
  readonly count: (what: string) => void;
  /** All unlock keys that the swarm has ever had, in base64. */
  readonly unlockKeys: ReadonlySet<string>;
}

/** Changes who is in the swarm, and its keys. It never destroys the quorum for good. */
export class Operator {
  /** Changes that have ended, also with a refusal. One whose node has crashed never ends. */
  ended = 0;
  readonly #options: OperatorOptions;
  readonly #actions: readonly (readonly [string, () => Promise<void>])[];
  /** Each host has one change of its membership in a run. */
  readonly #changed = new Set<SimulatedHost>();
  /** A lost log and a demotion together can leave no quorum. */
  #reduction: "lost log" | "demotion" | undefined;

  constructor(options: OperatorOptions) {
    this.#options = options;
    const { random } = options;
    this.#actions = [
      ["join", () => this.#join(random.chance(0.3) ? "manager" : "worker")],
      ["promote", () => this.#setRole(this.#take("worker"), "manager")],
      ["demote", () => this.#setRole(this.#takeManager("demotion"), "worker")],
      ["remove by force", () => this.#remove(this.#take("worker"))],
      ["leave and rejoin", () => this.#rejoin(this.#take("worker"))],
      ["remove and rejoin", () => this.#removeAndRejoin(this.#take("worker"))],
      ["lost data of a manager", () => this.#loseData(this.#takeManager("lost log"))],
      ["lost data", () => this.#loseData(this.#take("worker"))],
      ["lost log", () => this.#loseLog(this.#takeManager("lost log"))],
      [
        "root rotation",
        () => this.#changeSwarm(({ forceRotate = 0 }) => ({ forceRotate: forceRotate + 1 })),
      ],
      ["autolock", () => this.#changeSwarm(({ autolock = false }) => ({ autolock: !autolock }))],
      [
        "encryption",
        () =>
          this.#changeSwarm(({ encryptNetworks = false }) => ({
            encryptNetworks: !encryptNetworks,
          })),
      ],
      [
        "short certificates",
        () =>
          this.#changeSwarm(({ forceRotate = 0 }) => ({
            nodeCertificateMs: HOUR_MS,
            forceRotate: forceRotate + 1,
          })),
      ],
    ];
  }

  /** Does one of the changes. */
  async act(): Promise<void> {
    const { random, count } = this.#options;
    const [name, run] = random.pick(this.#actions);
    await this.#try(async () => {
      await run();
      count(name);
    });
    this.ended += 1;
  }

  /** Tries all keys on the hosts that are locked. */
  async unlock(): Promise<void> {
    const { swarm, unlockKeys, count } = this.#options;
    const isLocked = (host: SimulatedHost): boolean =>
      host.isRunning && host.membership.status().state === "locked";
    const unlockOne = async (host: SimulatedHost): Promise<void> => {
      count("unlock");
      for (const key of unlockKeys) {
        if (isLocked(host)) await this.#try(() => host.membership.unlock!(formatUnlockKey(key)));
      }
    };
    await Promise.all(swarm.hosts.filter(isLocked).map(unlockOne));
  }

  /** Of any manager that knows a leader. */
  get #control(): ControlApi {
    const { swarm, random } = this.#options;
    const managers = swarm.hosts.flatMap(({ manager }) =>
      manager?.hasLeader() === true ? manager : [],
    );
    return managers.length > 0 ? random.pick(managers).control : impossible();
  }

  #take(role: NodeRole): SimulatedHost {
    const { swarm, random } = this.#options;
    const view = swarm.leader?.manager?.store.view();
    const hosts = swarm.hosts.filter(
      (host) =>
        !this.#changed.has(host) &&
        host.member !== undefined &&
        view?.get("node", host.nodeId!)?.spec.role === role,
    );
    const host = hosts.length > 0 ? random.pick(hosts) : impossible();
    this.#changed.add(host);
    return host;
  }

  #takeManager(reduction: "lost log" | "demotion"): SimulatedHost {
    const voters = this.#options.swarm.leader?.manager?.raftStatus().voters ?? 0;
    const isFree =
      this.#reduction === undefined || (this.#reduction === "demotion" && reduction === "demotion");
    if (voters < 3 || !isFree) impossible();
    this.#reduction = reduction;
    return this.#take("manager");
  }

  async #join(role: NodeRole): Promise<void> {
    const { swarm } = this.#options;
    if (swarm.hosts.length >= HOSTS_MAX) impossible();
    const host = swarm.addHost();
    this.#changed.add(host);
    await host.start();
    await swarm.join(host, role);
  }

  async #setRole({ nodeId }: SimulatedHost, role: NodeRole): Promise<void> {
    const control = this.#control;
    const { id, version, spec } = (await control.getNode(nodeId!)).node;
    await control.updateNode({ id, version, spec: { ...spec, role } });
  }

  /** Without its user's help, the node must stop its tasks when it learns of the removal. */
  async #remove({ nodeId }: SimulatedHost): Promise<void> {
    await this.#control.removeNode({ id: nodeId!, force: true });
  }

  async #rejoin(host: SimulatedHost): Promise<void> {
    await host.membership.leave({ force: false });
    await this.#options.swarm.join(host, "worker");
  }

  async #removeAndRejoin(host: SimulatedHost): Promise<void> {
    const { swarm, random } = this.#options;
    await this.#remove(host);
    await swarm.sleep(random.range(0, 3_000));
    await this.#rejoin(host);
  }

  async #loseData(host: SimulatedHost): Promise<void> {
    host.wipe();
    await host.start();
    await this.#options.swarm.join(host, "worker");
  }

  async #loseLog(host: SimulatedHost): Promise<void> {
    host.crash("process");
    await host.disk.byHand().remove(`${DATA_DIRECTORY}/raft`);
    await host.start();
  }

  async #changeSwarm(change: (spec: ClusterSpec) => Partial<ClusterSpec>): Promise<void> {
    const control = this.#control;
    const { version, spec } = await control.getCluster();
    const rotate = { workerToken: false, managerToken: false };
    await control.updateCluster({ version, spec: { ...spec, ...change(spec) }, rotate });
  }

  /** A swarm in trouble refuses some requests. An error without a code is a fault. */
  async #try(run: () => Promise<void>): Promise<void> {
    try {
      await run();
    } catch (error) {
      if (codeOf(error) === "internal") throw error;
      this.#options.count(`refused: ${codeOf(error)}`);
    }
  }
}

function impossible(): never {
  throw Object.assign(new Error("not in this swarm"), { code: "impossible" });
}
