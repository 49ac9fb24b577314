import { type Authority, issueHostCertificate } from "@waggle/swarm-identity";
import type { NodeDescription, SwarmStore } from "@waggle/swarm-state";
import { clusterOf, type Reconciler, WorkQueue } from "@waggle/swarm-state/internal";
import { type Address, formatAddress } from "@waggle/transport";
import { type Clock, queueClock } from "../../base/clock.ts";
import type { Conditions } from "../../base/conditions.ts";
import { messageOf } from "../../base/errors.ts";
import {
  certifiedNames,
  resolveUserListenAddress,
  type UserPortContext,
  publicAddressOf,
} from "./addresses.ts";
import { openTlsPort, type TlsPort, type TlsService } from "./tls-port.ts";

/** Validity of a port's certificate: 90 days. It is replaced after half of that. */
const PORT_CERTIFICATE_MS: number = 90 * 86_400_000;

/** How often a manager tries again to open a port, and checks the names in its certificate. */
const PORT_CHECK_INTERVAL_MS = 5_000;

type UserPortAddresses = NonNullable<NodeDescription["userPorts"]>;

/** A port that should be open while the swarm has users. */
export interface WantedPort {
  readonly name: keyof UserPortAddresses;
  /** The option of `run` that sets its address, and the value. Empty: the default. */
  readonly option: string;
  readonly typed: string;
  readonly defaultPort: number;
  readonly createService: (port: number) => TlsService;
}

export interface UserPortsOptions {
  readonly wanted: readonly WantedPort[];
  readonly machine: UserPortContext;
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  readonly clock: Clock;
  readonly conditions: Pick<Conditions, "set">;
  /** Called when {@link UserPorts.report} has changed. */
  readonly onChanged: () => void;
}

/** The only key of the queue: all ports share one certificate. */
const PORTS = "ports";

const NO_AUTHORITY =
  "the rotation of a compromised root has ended the access of all users. Invite each again with `swarm-node user invite NAME`";

/**
 * Keeps a manager's ports for users open while there is a user, each with a current certificate.
 */
export class UserPorts {
  /** The public addresses of the open ports. `undefined` while none should be open. */
  report: UserPortAddresses | undefined;
  readonly #options: UserPortsOptions;
  readonly #open = new Map<keyof UserPortAddresses, TlsPort>();
  readonly #queue: WorkQueue;
  /** What the current certificate was made from. */
  #certified = "";

  constructor(options: UserPortsOptions) {
    this.#options = options;
    const { store, clock } = options;
    const reconciler: Reconciler = {
      allKeys: () => [PORTS],
      keysOf: ({ object }) => (object.kind === "user" || object.kind === "cluster" ? [PORTS] : []),
      reconcile: async () => {
        await this.#reconcile(store.view().count("user") > 0);
        return this.report && clock.awake() + PORT_CHECK_INTERVAL_MS;
      },
    };
    // Problems become conditions, so no run fails.
    this.#queue = new WorkQueue(reconciler, {
      store,
      clock: queueClock(clock),
      onFailure: () => undefined,
    });
  }

  async close(): Promise<void> {
    await this.#queue.stop();
    await this.#reconcile(false);
  }

  /** Opens or closes the ports. Never rejects. */
  async #reconcile(hasUsers: boolean): Promise<void> {
    const { store, conditions, machine, onChanged } = this.#options;
    const authority = hasUsers ? clusterOf(store.view())?.keys?.userAuthority : undefined;
    const problems = hasUsers && authority === undefined ? [NO_AUTHORITY] : [];
    if (authority === undefined) await this.#closeAll();
    else problems.push(...(await this.#openAll(authority)));
    conditions.set(
      "users",
      problems.map((message) => ({ kind: "users", message })),
    );
    const addresses = [...this.#open].map(
      ([name, { address }]) => [name, formatAddress(publicAddressOf(machine, address))] as const,
    );
    const before = JSON.stringify(this.report);
    this.report = authority && Object.fromEntries(addresses);
    if (JSON.stringify(this.report) !== before) onChanged();
  }

  async #closeAll(): Promise<void> {
    await Promise.all(Array.from(this.#open.values(), (port) => port.close()));
    this.#open.clear();
    this.#certified = "";
  }

  /** Opens all wanted ports. Returns an error message for each one that failed. */
  async #openAll(authority: Authority): Promise<string[]> {
    const { wanted, machine, clock } = this.#options;
    const problems: string[] = [];
    for (const { name, option, typed, defaultPort, createService } of wanted) {
      try {
        if (!this.#open.has(name)) {
          const address = await resolveUserListenAddress(machine, typed, option, defaultPort);
          this.#open.set(name, await openTlsPort(address, createService, clock));
        }
        this.#certify(authority);
      } catch (error) {
        problems.push(
          `a port for users cannot be opened (${messageOf(error)}). Free it, or restart the node with another ${option}`,
        );
      }
    }
    return problems;
  }

  /** Replaces the certificate when a name changes, and after half of its validity. */
  #certify(authority: Authority): void {
    const { machine, clock } = this.#options;
    const listening: Address[] = Array.from(this.#open.values(), ({ address }) => address);
    const names = certifiedNames(machine, listening);
    const nowMs = clock.now();
    const period = Math.floor(nowMs / (PORT_CERTIFICATE_MS / 2));
    const certified = JSON.stringify([authority.certificate, names, listening, period]);
    if (certified === this.#certified) return;
    const key = issueHostCertificate(authority, names, { nowMs, validityMs: PORT_CERTIFICATE_MS });
    // Include the CA certificate in the chain, because an invitation contains only its fingerprint.
    const certificate = key.certificate + authority.certificate;
    for (const port of this.#open.values()) port.useKey({ ...key, certificate });
    this.#certified = certified;
  }
}
