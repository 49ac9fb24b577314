import {
  createHistory,
  createPacketSimulator,
  createRandom,
  createScheduler,
  type History,
  type NetworkFaults,
  type Random,
  type Scheduler,
} from "@waggle/simkit";
import { addressOf, nameAt } from "../core/one-core.ts";
import {
  createSwim,
  type CoreEvent,
  type Effect,
  type MemberEvent,
  type MemberState,
  type SwimConfig,
  type SwimCore,
  type StreamMessage,
  type SwimProfile,
  type Timer,
} from "../../src/index.ts";
import { COSTS_MS, Cpu, Process } from "./cpu.ts";

export interface ClusterOptions {
  readonly seed: number;
  readonly profile?: SwimProfile;
  readonly config?: Partial<SwimConfig>;
  readonly distributors?: readonly string[];
  readonly faults?: Partial<NetworkFaults>;
  /** Sees every event at the node where it happens. */
  readonly onEvent?: (at: string, event: MemberEvent | CoreEvent) => void;
  /** Lines of the history kept; default 20 000. */
  readonly linesMax?: number;
}

interface Frame {
  readonly kind: "request" | "reply";
  readonly exchange: number;
  readonly message: StreamMessage;
}

interface SimulatedNode {
  readonly name: string;
  core: SwimCore | undefined;
  /** Rises with every crash and restart: what belongs to an earlier life is dropped. */
  life: number;
  /**
   * Inputs held back while the node is stalled; when it continues, timers or arrivals come first,
   * as an event loop has it.
   */
  held: { readonly timers: (() => void)[]; readonly arrivals: (() => void)[] } | undefined;
  /** Without a CPU, the node's work takes no time. */
  cpu?: Cpu | undefined;
  process: Process;
}

export type Cluster = ReturnType<typeof createCluster>;

/** Cores of one cluster on a simulated network; streams are reliable but obey the same cuts. */
export function createCluster(options: ClusterOptions) {
  const random: Random = createRandom(options.seed);
  const scheduler: Scheduler = createScheduler();
  const history: History = createHistory({ linesMax: options.linesMax ?? 20_000 });
  const nodes = new Map<string, SimulatedNode>();
  const delays = { delayMsMin: 1, delayMsMean: 1 };
  const packets = createPacketSimulator<Uint8Array>({
    scheduler,
    random: random.fork("packets"),
    faults: { ...delays, ...options.faults },
  });
  const streams = createPacketSimulator<Frame>({
    scheduler,
    random: random.fork("streams"),
    faults: { ...delays, ...options.faults, loss: 0, duplication: 0, reordering: 0 },
  });
  const resuming = random.fork("resuming");
  const exchanges = new Map<number, (answer: StreamMessage) => void>();
  let lastExchange = 0;
  let packetBytesLargest = 0;
  let bytesSent = 0;

  /** Gives an input to a node, unless it died meanwhile; later if it stands still. */
  function input(
    node: SimulatedNode,
    life: number,
    run: (core: SwimCore) => void,
    { costMs = 0, isTimer = false } = {},
  ): void {
    if (node.core === undefined || node.life !== life) return;
    const { core, cpu, held, process } = node;
    const kind = isTimer ? "timers" : "arrivals";
    if (held !== undefined) {
      held[kind].push(() => input(node, life, run, { costMs, isTimer }));
      return;
    }
    const handle = (): void => {
      if (node.life !== life) return;
      charge(node, costMs);
      run(core);
      pump(node, core);
    };
    if (cpu === undefined) handle();
    else process[kind].push(handle);
    cpu?.wake(process);
  }

  function charge({ cpu, process }: SimulatedNode, costMs: number): void {
    if (cpu !== undefined) process.debtMs += costMs;
  }

  function fire(node: SimulatedNode, life: number, timer: Timer): void {
    // As the driver does.
    if (node.core?.isAnswered(timer) === true) return;
    const cost = { costMs: COSTS_MS.timer, isTimer: true };
    input(node, life, (core) => core.handleTimer(timer, scheduler.now()), cost);
  }

  function pump(node: SimulatedNode, core: SwimCore): void {
    for (const effect of core.drain()) executeEffect(node, effect);
  }

  function executeEffect(node: SimulatedNode, effect: Effect): void {
    const { life, name } = node;
    switch (effect.type) {
      case "send-packet":
        packetBytesLargest = Math.max(packetBytesLargest, effect.bytes.length);
        bytesSent += effect.bytes.length;
        charge(node, costOf(effect.bytes));
        packets.send(name, nameAt(effect.to), effect.bytes);
        return;
      case "schedule":
        scheduler.schedule(effect.delayMs, () => fire(node, life, effect.timer));
        return;
      case "open-stream":
        charge(node, COSTS_MS.stream);
        exchange(node, effect);
        return;
      case "notify":
        history.record(scheduler.now(), name, textOf(effect.event));
        options.onEvent?.(name, effect.event);
        return;
      // Nobody has a host name here.
      case "resolve":
    }
  }

  function exchange(node: SimulatedNode, effect: Extract<Effect, { type: "open-stream" }>): void {
    const { life } = node;
    const id = (lastExchange += 1);
    const cancel = scheduler.schedule(effect.timeoutMs, () => {
      exchanges.delete(id);
      input(node, life, (core) => core.handleStreamFailure(effect.streamId, scheduler.now()));
    });
    exchanges.set(id, (answer) => {
      cancel();
      exchanges.delete(id);
      input(node, life, (core) =>
        core.handleStreamAnswer(effect.streamId, answer, scheduler.now()),
      );
    });
    streams.send(node.name, nameAt(effect.to), {
      kind: "request",
      exchange: id,
      message: effect.request,
    });
  }

  function attach(node: SimulatedNode): void {
    packets.attach(node.name, (bytes, from) => {
      const handle = (core: SwimCore): void =>
        core.handlePacket(addressOf(from), bytes, scheduler.now());
      if (!node.process.isFull) input(node, node.life, handle, { costMs: costOf(bytes) });
    });
    streams.attach(node.name, (frame, from) => {
      if (frame.kind === "reply") {
        exchanges.get(frame.exchange)?.(frame.message);
        return;
      }
      input(node, node.life, (core) => {
        charge(node, COSTS_MS.stream);
        const message = core.handleStream(frame.message, scheduler.now());
        if (message === undefined) return;
        streams.send(node.name, from, { kind: "reply", exchange: frame.exchange, message });
      });
    });
  }

  /** Starts a node at the address of `name`; `as` is what it calls itself. */
  function start(name: string, meta = new Uint8Array(0), as = name): void {
    const node = nodes.get(name) ?? {
      name,
      core: undefined,
      life: 0,
      held: undefined,
      process: new Process(),
    };
    nodes.set(name, node);
    node.life += 1;
    node.held = undefined;
    node.process = new Process();
    node.core = createSwim({
      name: as,
      address: addressOf(name),
      meta,
      random: random.fork(`${name}/${node.life}`),
      hooks: { distributors: () => options.distributors ?? [] },
      profile: options.profile ?? "lan",
      ...(options.config && { config: options.config }),
    });
    attach(node);
    history.record(scheduler.now(), name, "starts");
    node.core.start(scheduler.now());
    pump(node, node.core);
  }

  function nodeOf(name: string): SimulatedNode {
    const node = nodes.get(name);
    if (node === undefined) throw new Error(`no node ${name}`);
    return node;
  }

  function act(name: string, what: string, run: (core: SwimCore, nowMs: number) => void): void {
    const node = nodeOf(name);
    history.record(scheduler.now(), name, what);
    input(node, node.life, (core) => run(core, scheduler.now()));
  }

  return {
    scheduler,
    history,
    random,
    packets,
    start,
    join: (name: string, seeds: readonly string[]) =>
      act(name, `joins ${seeds.join(",")}`, (core, now) => core.join(seeds.map(addressOf), now)),
    leave: (name: string) => act(name, "leaves", (core, now) => core.leave(now)),
    updateMeta: (name: string, meta: Uint8Array) =>
      act(name, "updates its meta", (core, now) => core.update({ meta }, now)),
    probeNow: (name: string, target: string) =>
      act(name, `probes ${target}`, (core, now) => core.probeNow(target, now)),
    crash: (name: string) => {
      const node = nodeOf(name);
      history.record(scheduler.now(), name, "crashes");
      node.core = undefined;
      node.held = undefined;
      node.life += 1;
    },
    pause: (name: string, forMs: number) => {
      const node = nodeOf(name);
      if (node.held !== undefined) return;
      const held = { timers: [], arrivals: [] };
      const runAll = (inputs: readonly (() => void)[]): void => inputs.forEach((run) => run());
      node.held = held;
      const { life } = node;
      const timersFirst = resuming.chance(0.5);
      history.record(scheduler.now(), name, `stands still for ${forMs.toFixed(0)}`);
      scheduler.schedule(forMs, () => {
        if (node.life !== life) return;
        node.held = undefined;
        history.record(scheduler.now(), name, "goes on");
        if (timersFirst) runAll(held.timers);
        runAll(held.arrivals);
        if (!timersFirst) runAll(held.timers);
      });
    },
    /** From now on, these nodes share a CPU of this speed. */
    starve: (names: readonly string[], cores: number): Cpu => {
      history.record(scheduler.now(), "cpu", `${cores.toFixed(4)} for ${names.join(",")}`);
      const cpu = new Cpu(scheduler, cores);
      for (const name of names) nodeOf(name).cpu = cpu;
      return cpu;
    },
    partition: (first: readonly string[], second: readonly string[], way?: "one-way") => {
      history.record(scheduler.now(), "net", `cut ${first.join(",")} | ${second.join(",")}`);
      packets.partition(first, second, way ?? "two-way");
      // A stream needs both directions.
      streams.partition(first, second);
    },
    heal: () => {
      history.record(scheduler.now(), "net", "healed");
      packets.heal();
      streams.heal();
    },
    core: (name: string): SwimCore => {
      const { core } = nodeOf(name);
      if (core === undefined) throw new Error(`${name} is down`);
      return core;
    },
    isUp: (name: string): boolean => nodes.get(name)?.core !== undefined,
    stateAt: (at: string, name: string): MemberState | undefined =>
      nodes.get(at)?.core?.member(name)?.state,
    bytesSent: () => bytesSent,
    packetBytesLargest: () => packetBytesLargest,
    /** Runs until the condition holds; false if it does not within the time. */
    runUntilTrue: (condition: () => boolean, withinMs: number): boolean => {
      const endMs = scheduler.now() + withinMs;
      while (!condition()) {
        if (scheduler.now() >= endMs) return false;
        scheduler.runUntil(Math.min(endMs, scheduler.now() + 50));
      }
      return true;
    },
  };
}

function costOf(packet: Uint8Array): number {
  return COSTS_MS.packet + (COSTS_MS.kilobyte * packet.length) / 1000;
}

function textOf(event: MemberEvent | CoreEvent): string {
  switch (event.type) {
    case "join":
      return `join ${event.member.name} ${event.member.incarnation} was ${event.previous ?? "-"}`;
    case "suspect":
    case "failed":
      return `${event.type} ${event.member.name} ${event.member.incarnation} by ${event.by}`;
    case "refuted":
    case "leave":
    case "update":
      return `${event.type} ${event.member.name} ${event.member.incarnation}`;
    case "stalled":
      return `stalled ${event.lateMs.toFixed(0)}`;
    case "accused":
      return `accused by ${event.by}, now ${event.incarnation}`;
    case "name-conflict":
      return `conflict over ${event.member.name} with ${event.member.address.host}`;
    case "user-message":
      return `message of ${event.payload.length} bytes`;
    case "message-spread":
      return `message ${event.key} is spread`;
    case "leave-spread":
      return "goodbye is spread";
  }
}
