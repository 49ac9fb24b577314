import type { Node, NodeDescription, SessionHello, SwarmStore, View } from "@waggle/swarm-state";
import { CERTIFICATE_NOT_ACCEPTED, IDENTITY_IN_USE } from "@waggle/swarm-state/internal";
import { isKeyOfNode } from "../authority/node-key.ts";
import { securedCluster, usesOnlyCertificates } from "../authority/secured-cluster.ts";
import type { Logger } from "../logger.ts";
import type { Session } from "./session.ts";

interface AdmissionOptions {
  readonly store: Pick<SwarmStore, "view">;
  readonly barrier: () => Promise<void>;
  readonly logger: Logger;
  readonly hasOtherHolder?:
    | ((node: Node, claimed: NodeDescription, host: string) => Promise<boolean>)
    | undefined;
  readonly checkRelease?: ((hello: SessionHello) => string | undefined) | undefined;
}

/** Decides whether an agent gets a session with this manager. */
export class Admission {
  readonly #options: AdmissionOptions;
  /** Why sessions are refused, between `shed` and `resume`. */
  #shedReason: string | undefined;

  constructor(options: AdmissionOptions) {
    this.#options = options;
  }

  /** Refuses new sessions with this reason until `resume`. */
  shed(reason: string): void {
    this.#shedReason = reason;
  }

  resume(): void {
    this.#shedReason = undefined;
  }

  /** Refuses the session, or calls `open` in the same step as the last check. */
  async decide(session: Session, hello: SessionHello, open: () => void): Promise<void> {
    const { store, barrier, logger } = this.#options;
    if (session.peer !== undefined && session.peer.nodeId !== hello.nodeId) {
      const fields = { nodeId: session.peer.nodeId, claimed: hello.nodeId };
      logger.warn(fields, "session refused: a node pretends to be another one");
      session.refuse(false, "the certificate belongs to another node");
      return;
    }
    if (this.#shedReason !== undefined) {
      session.refuse(false, this.#shedReason);
      return;
    }
    // The session reads nothing meanwhile, so it would not notice that the agent has given up.
    void session.channel.closed.then(() => session.admitting && session.drop());
    try {
      await barrier();
    } catch (error) {
      const fields = { error, nodeId: hello.nodeId };
      logger.warn(fields, "session refused: this manager cannot reach the leader");
      session.refuse(false, "this manager cannot reach the leader");
      return;
    }
    const holderAddress = await this.#findOtherHolder(session, hello);
    if (!session.admitting) return;
    if (store.view().get("node", hello.nodeId) === undefined) {
      session.refuse(true, "node not found");
    } else if (!isAuthentic(store.view(), session)) {
      session.refuse(false, CERTIFICATE_NOT_ACCEPTED);
    } else if (holderAddress !== undefined) {
      const fields = { nodeId: hello.nodeId, holderAddress, from: session.channel.remote.host };
      logger.warn(fields, "session refused: it comes from a copy of a running node");
      session.refuse(true, IDENTITY_IN_USE + holderAddress);
    } else {
      const refusal = this.#options.checkRelease?.(hello);
      // Not fatal, or the node would stop its tasks as after its removal.
      if (refusal === undefined) open();
      else session.refuse(false, refusal);
    }
  }

  /**
   * Returns the stored address of the node, if another process than that of the session runs as the
   * node.
   */
  async #findOtherHolder(session: Session, hello: SessionHello): Promise<string | undefined> {
    const { store, hasOtherHolder } = this.#options;
    const node = store.view().get("node", hello.nodeId);
    if (node?.description === undefined || !isAuthentic(store.view(), session)) return undefined;
    if (isSameProcess(node.description, hello.description)) return undefined;
    const isHeld = await hasOtherHolder?.(node, hello.description, session.channel.remote.host);
    return isHeld === true ? node.description.address : undefined;
  }
}

/** Whether two descriptions come from the same process. */
export function isSameProcess(
  a: NodeDescription | undefined,
  b: NodeDescription | undefined,
): boolean {
  return a?.runId === b?.runId && a?.address === b?.address;
}

/** Whether the session's peer has the node's current key, or the swarm needs none. */
export function isAuthentic(view: View, { peer }: Session): boolean {
  if (peer !== undefined) return !peer.isOutdated && isKeyOfNode(view, peer);
  const cluster = securedCluster(view);
  return cluster === undefined || !usesOnlyCertificates(cluster);
}
