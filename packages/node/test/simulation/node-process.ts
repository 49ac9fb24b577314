import { createSwimDriver, type SwimDriver } from "@waggle/gossip-swim/driver";
import type { TestCluster, TestMember } from "@waggle/raft/testing";
import type { Random } from "@waggle/simkit";
import { type Agent, createAgent, type Executor, type RecordFiles } from "@waggle/swarm-agent";
import { createObjectId } from "@waggle/swarm-identity";
import {
  type Clock,
  createManager,
  createPeerDirectory,
  type GossipPort,
  type KnownManager,
  type Manager,
} from "@waggle/swarm-manager";
import type { ManagerPeer, NodeDescription, SwarmStore } from "@waggle/swarm-state";
import { type Address, formatAddress, parseAddress } from "@waggle/transport";
import { createGossipPort, SWARM_GOSSIP } from "../../src/peer/gossip/gossip-port.ts";
import { keepJoined } from "../../src/peer/gossip/keep-joined.ts";
import { createSilenceMeter } from "../../src/peer/gossip/silence-meter.ts";
import { PROTOCOLS } from "../../src/peer/network/protocols.ts";
import { createManagerChannels } from "../../src/peer/rpc/manager-channels.ts";
import { serveRpc } from "../../src/peer/rpc/server.ts";
import type { HostPort, PortHandlers } from "./host-network.ts";
import { randomBytesOf } from "./random-bytes.ts";
import type { StoreMachine } from "./state-machine.ts";

/** What a host has stored of its membership. */
export interface HostIdentity {
  readonly nodeId: string;
  /** Only on managers. */
  readonly raftId: number | undefined;
  readonly managers: readonly ManagerPeer[];
}

/** The simulated platform of one process. Its timers and calls end with the process. */
export interface Platform {
  readonly address: Address;
  readonly clock: Clock & { monotonic(): number };
  readonly random: Random;
  readonly openPort: (handlers: PortHandlers) => Promise<HostPort>;
  readonly cluster: TestCluster<StoreMachine>;
  readonly executor: Executor;
  readonly recordFiles: RecordFiles;
  readonly description: NodeDescription;
  readonly newRaftId: () => number;
  /** Reads and changes what the host has stored of its membership. */
  readonly identity: () => HostIdentity;
  readonly remember: (change: Partial<HostIdentity>) => void;
  readonly warn: (facts: object, text: string) => void;
}

/** A running node. `manager` is absent on workers. */
export interface NodeProcess {
  readonly agent: Agent;
  readonly manager: Manager | undefined;
  readonly store: SwarmStore | undefined;
  /** Stops the node; its tasks go on. */
  stop(): Promise<void>;
}

/** Starts the production code of a node, connected as in `node.ts`, on a simulated platform. */
export async function startNode(platform: Platform): Promise<NodeProcess> {
  const { cluster, identity } = platform;
  const running: { manager?: Manager } = {};
  const { heard, silence } = createSilenceMeter(() => platform.clock.monotonic());
  const port = await platform.openPort({
    onDatagram: (from, data) => {
      heard();
      gossip.handleDatagram(from, data);
    },
    onConnection: (protocol, connection) => {
      const { manager } = running;
      if (protocol === PROTOCOLS.gossip.name) gossip.acceptStream(connection);
      else if (manager === undefined) connection.destroy();
      else if (protocol === PROTOCOLS.session.name) manager.acceptSession(connection);
      else void serveRpc(connection, (method, params) => manager.answer(method, params));
    },
  });
  const gossip = startGossip(platform, port);
  const { raftId } = identity();
  const member = raftId === undefined ? undefined : await cluster.launch(raftId);
  if (member !== undefined) {
    const parts = { port, gossip: { ...createGossipPort(gossip), silence }, member };
    running.manager = createSimulatedManager(platform, parts, () => {
      void running.manager?.stop();
      delete running.manager;
      platform.remember({ raftId: undefined });
    });
  }
  const agent = createSimulatedAgent(platform, port);
  gossip.subscribe(({ member: { name, state } }) => {
    if (state === "dead") agent.leaveManager(name);
  });
  await agent.start();
  return {
    agent,
    get manager() {
      return running.manager;
    },
    store: member?.stateMachine.store,
    stop: async () => {
      const seen = new Set<string>();
      agent.subscribe(({ type }) => seen.add(type));
      await agent.stop({ tasks: "leave-running", announcesRestart: true });
      if (seen.has("restart:recorded")) await leaveGossip(gossip, platform.clock);
      await running.manager?.stop();
      gossip.stop();
    },
  };
}

async function leaveGossip(gossip: SwimDriver, clock: Clock): Promise<void> {
  const late = new AbortController();
  clock.setTimer(3_000, () => late.abort());
  await gossip.leave({ signal: late.signal }).catch(() => undefined);
}

function startGossip({ clock, ...platform }: Platform, port: HostPort): SwimDriver {
  const driver = createSwimDriver({
    name: platform.identity().nodeId,
    address: platform.address,
    config: SWARM_GOSSIP,
    clock: {
      now: () => clock.monotonic(),
      setTimer: (delayMs, run) => clock.setTimer(delayMs, run),
    },
    random: platform.random.fork("gossip"),
    datagrams: { send: (to, data) => port.sendDatagram(to, data) },
    streams: { dial: (to, { signal }) => port.dial(to, PROTOCOLS.gossip.name, signal) },
  });
  driver.start();
  const own = formatAddress(platform.address);
  const seeds = (): Address[] =>
    platform
      .identity()
      .managers.filter(({ address }) => address !== own)
      .map(({ address }) => parseAddress(address));
  keepJoined(driver, seeds, { logger: { debug: () => undefined }, clock });
  return driver;
}

interface ManagerParts {
  readonly port: HostPort;
  readonly gossip: GossipPort;
  readonly member: TestMember<StoreMachine>;
}

function createSimulatedManager(
  platform: Platform,
  { port, gossip, member }: ManagerParts,
  onEnded: () => void,
): Manager {
  const { clock, random, identity } = platform;
  const { nodeId, managers } = identity();
  const { node: raft, stateMachine } = member;
  const { store } = stateMachine;
  stateMachine.connect(raft);
  const peers = createPeerDirectory({
    store,
    known: managers.filter(isKnownManager),
    onChange: (known) => platform.remember({ managers: known }),
  });
  const dial = (address: string) => port.dial(parseAddress(address), PROTOCOLS.managerCalls.name);
  const randomBytes = randomBytesOf(random.fork("ids"));
  return createManager({
    self: { nodeId, raftId: raft.status().id, address: formatAddress(platform.address) },
    store,
    raft,
    peers,
    gossip,
    channels: createManagerChannels({
      dial: async (raftId) => dial(peers.addressOf(raftId) ?? "unknown"),
      dialAddress: dial,
      clock,
    }),
    newId: () => createObjectId(randomBytes),
    newRaftId: platform.newRaftId,
    clock,
    logger: { warn: platform.warn },
    onEnded,
  });
}

function createSimulatedAgent({ clock, ...platform }: Platform, port: HostPort): Agent {
  const random = platform.random.fork("agent");
  const agent = createAgent({
    nodeId: platform.identity().nodeId,
    directory: "/agent",
    recordFiles: platform.recordFiles,
    executors: [platform.executor],
    dial: ({ address }, { signal }) =>
      port.dial(parseAddress(address), PROTOCOLS.session.name, signal),
    initialManagers: () => platform.identity().managers,
    describe: () => platform.description,
    clock: {
      now: () => clock.now(),
      monotonic: () => clock.monotonic(),
      setTimer: (delayMs, run) => ({ cancel: clock.setTimer(delayMs, run) }),
    },
    random: () => random.next(),
    logger: {
      info: () => undefined,
      warn: (message, fields = {}) => platform.warn(fields, message),
    },
  });
  agent.subscribe((event) => {
    if (event.type.startsWith("session:")) platform.warn(event, "agent");
    if (event.type !== "managers:changed" || platform.identity().raftId !== undefined) return;
    platform.remember({ managers: event.managers });
  });
  return agent;
}

/** Workers do not know Raft ids. */
function isKnownManager(peer: ManagerPeer | KnownManager): peer is KnownManager {
  return "raftId" in peer;
}
