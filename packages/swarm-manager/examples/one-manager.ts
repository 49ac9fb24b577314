// A manager without a network: creates a service, plans its tasks, and assigns them to an agent
// that reports them as running. Run: node --conditions=@waggle/source examples/one-manager.ts
import {
  createLocalProposer,
  createSwarmStore,
  decodeDispatcherMessage,
  defaultServiceSpec,
  defaultTaskSpec,
  encodeAgentMessage,
} from "@waggle/swarm-state";
import type { AgentMessage, DispatcherMessage, SwarmStore } from "@waggle/swarm-state";
import { createLocalRaft, createManager } from "@waggle/swarm-manager";
import type { Clock, GossipPort, Manager, SessionChannel } from "@waggle/swarm-manager";

const clock: Clock = {
  now: () => Date.now(),
  setTimer: (delayMs, call) => {
    const timer = setTimeout(call, delayMs);
    return () => clearTimeout(timer);
  },
};

const hum = defaultServiceSpec({
  name: "hum",
  task: defaultTaskSpec({ image: "process", command: ["sleep", "infinity"] }),
  mode: { type: "replicated", replicas: 3 },
});

let serial = 0;
/**
 * Only for this example. Real ids must be random, because join secrets are made with this function
 * too.
 */
const newId = (): string => String(++serial).padStart(25, "0");

/** A gossip network in which every node is alive. */
const gossip: GossipPort = {
  stateOf: () => "alive",
  subscribe: () => () => undefined,
  probeNow: () => undefined,
};

function openStore(): SwarmStore {
  const proposer = createLocalProposer();
  const store = createSwarmStore({ proposer, now: () => clock.now() });
  proposer.bind((index, data) => store.apply(index, data));
  return store;
}

/** The only manager of its swarm: it is the leader and has no other managers to call. */
function startManager(store: SwarmStore): Manager {
  const alone = (): Promise<never> => Promise.reject(new Error("there is no other manager"));
  return createManager({
    self: { nodeId: newId(), raftId: 1, address: "127.0.0.1:2377" },
    store,
    raft: createLocalRaft(),
    gossip,
    channels: { call: alone, probe: alone },
    newId,
    newRaftId: () => 2,
    clock,
  });
}

/**
 * Connects a dispatcher and an agent in this process. The agent receives with `onMessage` and sends
 * with `send`.
 */
function createChannel(onMessage: (message: DispatcherMessage) => void) {
  const frames: Uint8Array[] = [];
  let resolveClosed = (): void => undefined;
  const closed = new Promise<void>((resolve) => (resolveClosed = resolve));
  let open = true;
  let wake = (): void => undefined;
  const end = (): void => {
    open = false;
    resolveClosed();
    wake();
  };
  async function* read(): AsyncGenerator<Uint8Array> {
    while (open || frames.length > 0) {
      const frame = frames.shift();
      if (frame !== undefined) yield frame;
      else await new Promise<void>((resolve) => (wake = resolve));
    }
  }
  const channel: SessionChannel = {
    remote: { host: "127.0.0.1", port: 1 },
    closed,
    frames: read(),
    send: (frame) => {
      onMessage(decodeDispatcherMessage(frame));
      return Promise.resolve();
    },
    close: () => {
      end();
      return Promise.resolve();
    },
    destroy: end,
  };
  const send = (message: AgentMessage): void => {
    frames.push(encodeAgentMessage(message));
    wake();
  };
  return { channel, send };
}

/** An agent that reports every assigned task as running. */
function joinAgent(nodeId: string, accept: (channel: SessionChannel) => void): void {
  let sequence = 0;
  const { channel, send } = createChannel((message) => {
    if (message.type !== "assignments") return;
    const statuses = message.tasks.map((task) => ({
      taskId: task.id,
      status: { ...task.status, state: "running" as const, timestampMs: clock.now() },
    }));
    if (statuses.length > 0) send({ type: "status", sequence: ++sequence, statuses });
  });
  accept(channel);
  send({
    type: "hello",
    nodeId,
    description: {
      hostname: "bee",
      platform: { os: "linux", architecture: "x86_64" },
      resources: { nanoCpus: 1e9, memoryBytes: 2 ** 30 },
      engine: { version: "1", labels: {}, executors: ["process"] },
      address: "127.0.0.1:1",
    },
  });
}

/** Resolves when `isTrue` returns true after a change of the state. */
function until(store: SwarmStore, isTrue: () => boolean): Promise<void> {
  return new Promise((resolve) => {
    const unsubscribe = store.subscribe(() => {
      if (!isTrue()) return;
      unsubscribe();
      resolve();
    });
  });
}

/** Runs the example. `log` gets one line per step. */
export async function runOneManager(log: (line: string) => void): Promise<void> {
  const store = openStore();
  const manager = startManager(store);
  try {
    await manager.initialised(AbortSignal.timeout(5_000));
    const { nodeId } = await manager.joins.register({
      role: "worker",
      availability: "active",
      hostname: "bee",
      address: "127.0.0.1:1",
    });
    joinAgent(nodeId, (channel) => manager.acceptSession(channel));

    const { id } = await manager.control.createService({ spec: hum });
    await until(store, () => {
      const tasks = [...store.view().tasksOfService(id)];
      return tasks.length === 3 && tasks.every(({ status }) => status.state === "running");
    });
    const { service, runningTasks, desiredTasks } = await manager.control.getService(id);
    log(`${service.spec.name}: ${runningTasks}/${desiredTasks} running on ${nodeId}`);
  } finally {
    await manager.stop();
  }
}

if (process.argv[1] === import.meta.filename) await runOneManager(console.log);
