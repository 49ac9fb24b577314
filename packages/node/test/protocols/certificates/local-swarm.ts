import { createCertificateRequest, createObjectId, readCertificate } from "@waggle/swarm-identity";
import {
  type CertificateRequester,
  type ControlApi,
  createLocalRaft,
  createManager,
  type Manager,
  type SessionPeer,
} from "@waggle/swarm-manager";
import {
  type Cluster,
  createLocalProposer,
  createSwarmStore,
  decodeDispatcherMessage,
  type DispatcherMessage,
  encodeAgentMessage,
  type Node,
  type NodeRole,
  type NodeTls,
  type SwarmStore,
} from "@waggle/swarm-state";
import { onTestFinished } from "vitest";
import { authorityCrypto } from "../../../src/protocols/certificates/crypto.ts";
import { describeNode } from "../../../src/worker/describe-node.ts";
import { installedProgram } from "../../../src/system/program.ts";
import type { Credentials } from "../../../src/base/identity/identity.ts";
import { systemPlatform } from "../../../src/system/platform.ts";
import { nodeId } from "../../support/local-store.ts";
import { createMemoryPair, settle } from "../../support/memory-pair.ts";

export const MANAGER_ID = nodeId(1);

/** A node's key with its certificate. */
export type Holder = SessionPeer & { readonly type: "member"; readonly credentials: Credentials };

const described = describeNode(
  { hostname: "n", program: installedProgram(), platform: systemPlatform },
  {
    address: "127.0.0.1:1",
    networks: [],
  },
);

/** One manager with real cryptography, without Raft and network. Its timers run in virtual time. */
export class LocalSwarm {
  readonly store: SwarmStore;
  readonly manager: Manager;
  readonly warnings: string[] = [];
  readonly #timers = new Set<{ dueMs: number; call: () => void }>();
  nowMs = Date.now();

  private constructor(sharedSecret: string | undefined) {
    const proposer = createLocalProposer();
    this.store = createSwarmStore({ proposer, now: () => this.nowMs });
    proposer.bind((index, data) => this.store.apply(index, data));
    const setTimer = (delayMs: number, call: () => void) => {
      const timer = { dueMs: this.nowMs + delayMs, call };
      this.#timers.add(timer);
      return () => void this.#timers.delete(timer);
    };
    this.manager = createManager({
      self: { nodeId: MANAGER_ID, raftId: 1, address: "127.0.0.1:1" },
      store: this.store,
      raft: createLocalRaft(),
      gossip: {
        stateOf: () => "alive",
        subscribe: () => () => undefined,
        probeNow: () => undefined,
      },
      channels: { call: () => Promise.resolve(), probe: () => Promise.resolve() },
      crypto: authorityCrypto(systemPlatform),
      sharedSecret,
      newId: createObjectId,
      newRaftId: () => 2,
      clock: { now: () => this.nowMs, setTimer },
      logger: { warn: (_facts, text) => this.warnings.push(text) },
    });
  }

  static async start(sharedSecret?: string): Promise<LocalSwarm> {
    const swarm = new LocalSwarm(sharedSecret);
    onTestFinished(() => swarm.manager.stop());
    await swarm.advance(0);
    return swarm;
  }

  get cluster(): Cluster {
    return [...this.store.view().list("cluster")][0]!;
  }

  /**
   * Takes at most 1,000 steps, because a manager has a timer every second. Timers can be late by
   * one step.
   */
  async advance(durationMs: number): Promise<void> {
    const endMs = this.nowMs + durationMs;
    for (;;) {
      await settle();
      const [next] = [...this.#timers].sort((a, b) => a.dueMs - b.dueMs);
      if (next === undefined || next.dueMs > endMs) break;
      this.#timers.delete(next);
      const earliestMs = Math.min(endMs, this.nowMs + Math.floor(durationMs / 1_000));
      if (next.dueMs > this.nowMs) this.nowMs = Math.max(earliestMs, next.dueMs);
      next.call();
    }
    this.nowMs = endMs;
  }

  async register(role: NodeRole = "worker"): Promise<string> {
    const request = {
      role,
      availability: "active",
      hostname: "n",
      address: "127.0.0.1:2",
      stateVersion: 99,
    } as const;
    return (await this.manager.joins.register(request)).nodeId;
  }

  async join(role: NodeRole = "worker"): Promise<Holder> {
    return this.issue({ type: "new", nodeId: await this.register(role) });
  }

  async issue(applicant: CertificateRequester, ownKey?: string): Promise<Holder> {
    const { request, key } = createCertificateRequest(ownKey);
    const { certificate } = await this.manager.certificates.issue(applicant, request);
    const credentials = { ...certificate!, key, isProvisional: false };
    return {
      ...readCertificate(credentials.chain),
      type: "member",
      isOutdated: false,
      credentials,
    };
  }

  async change(id: string, fields: Partial<Node>): Promise<void> {
    await this.store.update((tx) => tx.update({ ...tx.get("node", id)!, ...fields }));
    await this.advance(0);
  }

  /** Stores that the node is up and uses this certificate, as its session would. */
  report(id: string, credentials?: Credentials): Promise<void> {
    const tls = credentials && { trustRoot: "", issuer: credentials.issuer };
    return this.change(id, {
      description: { ...described, tls },
      status: { state: "ready", message: "", address: "" },
    });
  }

  async update(
    spec: object,
    rotate: Partial<Parameters<ControlApi["updateCluster"]>[0]["rotate"]> = {},
  ): Promise<Cluster> {
    const { version, spec: before } = this.cluster;
    const tokens = { workerToken: false, managerToken: false };
    const result = await this.manager.control.updateCluster({
      version,
      spec: { ...before, ...spec },
      rotate: { ...tokens, ...rotate },
    });
    await this.advance(0);
    return result;
  }

  /** Opens a session. Returns the list of the manager's messages, which grows. */
  async session(
    peer: SessionPeer | undefined,
    id: string,
    tls?: NodeTls,
  ): Promise<(DispatcherMessage | "closed")[]> {
    const { near, far } = await createMemoryPair();
    const heard: (DispatcherMessage | "closed")[] = [];
    const listen = async (): Promise<void> => {
      for await (const frame of near.frames) heard.push(decodeDispatcherMessage(frame));
    };
    void listen()
      .catch(() => undefined)
      .then(() => heard.push("closed"));
    this.manager.acceptSession(far, peer);
    await near.send(
      encodeAgentMessage({ type: "hello", nodeId: id, description: { ...described, tls } }),
    );
    await this.advance(0);
    return heard;
  }
}
