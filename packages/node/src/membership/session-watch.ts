import type { Agent, AgentEvent } from "@waggle/swarm-agent";
import { hasEnded, type ManagerPeer } from "@waggle/swarm-state";
import { CERTIFICATE_NOT_ACCEPTED, IDENTITY_IN_USE } from "@waggle/swarm-state/internal";
import { parseAddress } from "@waggle/transport";
import type { NodeContext } from "../base/context.ts";
import type { IdentityStore } from "../base/identity/identity-store.ts";
import { dialsWithSharedKeys } from "../base/identity/identity.ts";
import { describeUnsupported } from "../base/oldest-peer.ts";
import { LARGE_SWARM_NODES } from "../base/ticks.ts";
import type { GossipNetwork } from "../peer/gossip/gossip-network.ts";
import { isUnsupportedManager } from "../peer/network/manager-release.ts";
import type { NodeNetwork } from "../peer/network/node-network.ts";
import type { NodeAttachments } from "../protocols/attachments/node-attachments.ts";
import type { CertificateRenewer } from "../protocols/certificates/renewer.ts";

export interface SessionWatchOptions {
  readonly agent: Agent;
  readonly identity: IdentityStore;
  readonly network: Pick<NodeNetwork, "dial">;
  readonly renewer: Pick<CertificateRenewer, "forgetProblem" | "refreshTrust">;
  readonly gossip: Pick<GossipNetwork, "stop">;
  readonly attachments: Pick<NodeAttachments, "disconnectAll">;
}

/** Acts on what the agent's sessions reveal about this node's membership, such as its removal. */
export class SessionWatch {
  /** Whether the leader has stored that this node restarts. */
  isRestartRecorded = false;
  readonly #context: NodeContext;
  readonly #options: SessionWatchOptions;
  /** Why the managers refuse this node permanently. */
  #removal: string | undefined;
  #hasSupportedManager = false;

  constructor(context: NodeContext, options: SessionWatchOptions) {
    this.#context = context;
    this.#options = options;
    options.agent.subscribe((event) => this.#handle(event));
  }

  /** Describes the removal of this node for users. `undefined` while it is a member. */
  describeRemoval(): string | undefined {
    if (this.#removal === undefined) return undefined;
    const stopped = this.#options.agent.taskStatuses().every(hasEnded)
      ? "were stopped"
      : "are stopping";
    const tasks = this.#context.tasksWhenRemoved === "keep" ? "were kept" : stopped;
    return (
      `The managers refuse this node (${this.#removal}): it was removed from the swarm. Its tasks ${tasks}.` +
      " Run `docker swarm leave` on it, then join again."
    );
  }

  /** Reports if a worker's manager runs an unsupported release. Managers have `ReleaseGuard`. */
  async #checkRelease({ address }: ManagerPeer): Promise<void> {
    const { identity, network } = this.#options;
    const { manager, trust } = identity.current;
    // The managers of a large swarm cannot afford a second handshake with each node.
    const isLarge = (trust?.swarmSize ?? 0) > LARGE_SWARM_NODES;
    if (this.#hasSupportedManager || manager !== undefined || isLarge) return;
    const isOld = await isUnsupportedManager(network, parseAddress(address));
    this.#hasSupportedManager = !isOld;
    const message = describeUnsupported("The manager of this node");
    this.#context.conditions.set("releases", isOld ? [{ kind: "release", message }] : []);
  }

  #handle(event: AgentEvent): void {
    const { agent, identity, renewer, gossip, attachments } = this.#options;
    if (event.type === "session:opened") {
      this.#removal = undefined;
      renewer.forgetProblem();
      // The certificate may have changed while the session was opened.
      agent.refreshDescription();
      void this.#checkRelease(event.manager);
    } else if (event.type === "session:refused" && event.reason.startsWith(IDENTITY_IN_USE)) {
      // Stop without a leave message, or the others would think that the original node has left.
      gossip.stop();
      this.#context.onCopyRefused?.(event.reason.slice(IDENTITY_IN_USE.length));
    } else if (event.type === "session:refused") {
      if (event.reason === CERTIFICATE_NOT_ACCEPTED) renewer.refreshTrust();
      if (!event.fatal) return;
      const stopsTasks = this.#context.tasksWhenRemoved !== "keep";
      if (this.#removal === undefined && stopsTasks) void attachments.disconnectAll();
      this.#removal = event.reason;
    } else if (event.type === "session:lost" && !event.opened) {
      // The swarm may have changed to certificates, or to gossip keys without which moved managers
      // cannot be found.
      const hasHints = (this.#context.peerAddresses ?? []).length > 0;
      if (hasHints || dialsWithSharedKeys(identity.current)) renewer.refreshTrust();
    } else if (event.type === "restart:recorded") {
      this.isRestartRecorded = true;
    } else if (event.type === "managers:changed" && identity.current.manager === undefined) {
      void identity.update({ managers: [...event.managers] });
    }
  }
}
