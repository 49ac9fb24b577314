import { type HostNetwork, WIREGUARD_PORT_DEFAULT } from "@waggle/host-network";
import type { EncryptionStage, Network } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import type { NodeContext } from "../../base/context.ts";
import { messageOf } from "../../base/errors.ts";

/** The pause between two checks of a stage. */
const RETRY_MS = 1_000;
/** The first checks may fail only because another node has not got the stage yet. */
const QUIET_CHECKS = 3;
const NAMED_HOSTS_MAX = 3;

interface EncryptionProgressOptions extends Pick<NodeContext, "platform" | "conditions"> {
  readonly host: Pick<HostNetwork, "obstacles" | "probeEncryption">;
  /** Resolves when the kernel has all updates so far. */
  readonly applied: () => Promise<void>;
  readonly onChange: () => void;
}

/** Finds out when a stage of the networks' encryption works on this node. */
export class EncryptionProgress {
  /** `undefined` while no network is being encrypted, or its stage does not work yet. */
  confirmed: EncryptionStage | undefined;
  readonly #options: EncryptionProgressOptions;
  #wanted: EncryptionStage | undefined;
  #checks: AbortController | undefined;

  constructor(options: EncryptionProgressOptions) {
    this.#options = options;
  }

  /** Call it with this node's networks, after their update was queued. */
  follow(networks: readonly Network[]): void {
    const wanted = (["accepting", "sending"] as const).find((stage) =>
      networks.some(({ encryptionStage }) => encryptionStage === stage),
    );
    if (wanted === this.#wanted) return;
    this.#wanted = wanted;
    this.stop();
    this.#confirm(undefined);
    if (wanted === undefined) return;
    this.#checks = new AbortController();
    void this.#checkUntilWorking(wanted, this.#checks.signal);
  }

  stop(): void {
    this.#checks?.abort();
    this.#report(undefined);
  }

  async #checkUntilWorking(stage: EncryptionStage, signal: AbortSignal): Promise<void> {
    for (let checks = 1; !signal.aborted; checks += 1) {
      const obstacle = await this.#findObstacle().catch(messageOf);
      if (this.#checks?.signal !== signal || this.#checks.signal.aborted) return;
      this.#report(checks > QUIET_CHECKS ? obstacle : undefined);
      if (obstacle === undefined) {
        this.#confirm(stage);
        return;
      }
      await sleep(this.#options.platform.clock, RETRY_MS, signal);
    }
  }

  async #findObstacle(): Promise<string | undefined> {
    const { host, applied } = this.#options;
    await applied();
    const refused = host.obstacles.find(({ kind }) => kind === "host" || kind === "network");
    if (refused !== undefined) return refused.message;
    const blocked = await host.probeEncryption();
    if (blocked.length === 0) return undefined;
    const more = blocked.length > NAMED_HOSTS_MAX ? " and others" : "";
    return (
      `encrypted packets do not reach ${blocked.slice(0, NAMED_HOSTS_MAX).join(", ")}${more}.` +
      ` Firewalls must allow UDP port ${WIREGUARD_PORT_DEFAULT} between the nodes, and all that arrives on the devices wgle-*`
    );
  }

  #confirm(stage: EncryptionStage | undefined): void {
    if (stage === this.confirmed) return;
    this.confirmed = stage;
    this.#options.onChange();
  }

  #report(obstacle: string | undefined): void {
    const message = `the networks are not encrypted yet: ${obstacle}`;
    this.#options.conditions.set(
      "encryption-stage",
      obstacle === undefined ? [] : [{ kind: "host", subject: "wireguard", message }],
    );
  }
}
