import type { Random } from "@waggle/simkit";
import type { Announcement, StreamMessage } from "../../src/codec/wire-messages.ts";
import type { Effect, StreamId, Timer } from "../../src/core/effects.ts";
import type { Address, CoreEvent, MemberEvent, SwimCore, SwimProfile } from "../../src/index.ts";
import { createHash } from "node:crypto";
import { defaultVersions } from "../../src/codec/message/versions.ts";
import { encodeStream } from "../../src/codec/stream/encode-stream.ts";
import { Directory } from "../../src/core/members/directory.ts";
import { createSwim, profileConfig } from "../../src/index.ts";
import { ipBytes } from "../../src/ip.ts";
import { TimeWheel } from "./time-wheel.ts";

/** What the cluster is made of, and its network. */
export interface ScaleOptions {
  readonly members: number;
  readonly profile: SwimProfile;
  /** Share of packets that are lost. */
  readonly loss: number;
  readonly random: Random;
  readonly onEvent: (at: number, event: MemberEvent | CoreEvent) => void;
}

interface Node {
  readonly index: number;
  core: SwimCore;
  /** Rises with every crash: what belongs to an earlier life is dropped. */
  life: number;
  isUp: boolean;
  /** What came while the process stood still. */
  held: Happening[] | undefined;
}

type Happening =
  | { readonly type: "timer"; readonly node: Node; readonly life: number; readonly timer: Timer }
  | {
      readonly type: "packet";
      readonly node: Node;
      readonly from: Address;
      readonly bytes: Uint8Array;
    }
  | { readonly type: "request"; readonly node: Node; readonly stream: Stream }
  | { readonly type: "answer"; readonly stream: Stream; readonly answer: StreamMessage | undefined }
  | { readonly type: "call"; readonly run: () => void };

interface Stream {
  readonly asker: Node;
  readonly life: number;
  readonly id: StreamId;
  readonly request: StreamMessage;
}

const PORT = 7946;
/** A hop takes one or two milliseconds. */
const LATENCY_MS = [0, 2] as const;

/**
 * Many cores in one process, in virtual time: packets may be lost, streams never are, and a process
 * that stands still finds everything waiting when it goes on.
 */
export class ScaleCluster {
  readonly #options: ScaleOptions;
  readonly #wheel = new TimeWheel<Happening>();
  readonly #directory = new Directory();
  readonly #nodes: Node[] = [];
  readonly #byHost = new Map<string, number>();
  #packets = 0;
  #bytes = 0;
  #largeStates = 0;
  /** Of the last large state that was compressed. */
  #entryBytes = 0;

  constructor(options: ScaleOptions) {
    this.#options = options;
    const { members } = options;
    const everybody = Array.from({ length: members }, (_, index) => announcementOf(index));
    for (let index = 0; index < members; index += 1) {
      this.#byHost.set(hostOf(index), index);
      const core = this.#createCore(index, everybody);
      this.#nodes.push({ index, core, life: 0, isUp: true, held: undefined });
    }
    for (const node of this.#nodes) {
      node.core.start(0);
      this.#drain(node);
    }
  }

  get nowMs(): number {
    return this.#wheel.nowMs;
  }

  /** What happened so far: timers, packets, streams. */
  get happenings(): number {
    return this.#wheel.count;
  }

  /** Packets, and bytes in packets and streams, that left any node. */
  get traffic(): { readonly packets: number; readonly bytes: number } {
    return { packets: this.#packets, bytes: this.#bytes };
  }

  isUp(index: number): boolean {
    return this.#nodes[index]!.isUp;
  }

  isPaused(index: number): boolean {
    return this.#nodes[index]!.held !== undefined;
  }

  core(index: number): SwimCore {
    return this.#nodes[index]!.core;
  }

  runUntil(endMs: number): void {
    this.#wheel.runUntil(endMs, (happening) => {
      this.#handle(happening);
    });
  }

  after(delayMs: number, run: () => void): void {
    this.#wheel.schedule(delayMs, { type: "call", run });
  }

  /** Lets somebody call a node, and carries out what it asks for. */
  act(index: number, call: (core: SwimCore, nowMs: number) => void): void {
    const node = this.#nodes[index]!;
    call(node.core, this.nowMs);
    this.#drain(node);
  }

  crash(index: number): void {
    const node = this.#nodes[index]!;
    node.isUp = false;
    node.life += 1;
    node.held = undefined;
  }

  /** Starts a new process under the old name, which knows one other member. */
  restart(index: number, seed: number): void {
    const node = this.#nodes[index]!;
    node.core = this.#createCore(index, []);
    node.isUp = true;
    this.act(index, (core, nowMs) => {
      core.start(nowMs);
      core.join([{ host: hostOf(seed), port: PORT }], nowMs);
    });
  }

  pause(index: number, forMs: number): void {
    const node = this.#nodes[index]!;
    if (!node.isUp || node.held !== undefined) return;
    node.held = [];
    const { life } = node;
    this.after(forMs, () => {
      if (node.life !== life) return;
      const held = node.held ?? [];
      node.held = undefined;
      // Timers first, as in an event loop: the answers that came meanwhile are read after them.
      for (const happening of held) if (happening.type === "timer") this.#handle(happening);
      for (const happening of held) if (happening.type !== "timer") this.#handle(happening);
    });
  }

  #createCore(index: number, everybody: readonly Announcement[]): SwimCore {
    const { random, profile } = this.#options;
    return createSwim({
      name: nameOf(index),
      address: { host: hostOf(index), port: PORT },
      random: random.fork(`node ${index} ${this.#nodes[index]?.life ?? 0}`),
      profile,
      config: { membersMax: 1_000_000 },
      meta: metaOf(nameOf(index)),
      directory: this.#directory,
      known: everybody,
    });
  }

  #handle(happening: Happening): void {
    switch (happening.type) {
      case "call":
        happening.run();
        return;
      case "answer":
        this.#answer(happening);
        return;
      case "timer":
        if (happening.life !== happening.node.life) return;
        break;
      case "packet":
      case "request":
    }
    const { node } = happening;
    if (!node.isUp) return;
    if (node.held !== undefined) {
      node.held.push(happening);
      return;
    }
    if (happening.type === "timer") node.core.handleTimer(happening.timer, this.nowMs);
    else if (happening.type === "packet") {
      node.core.handlePacket(happening.from, happening.bytes, this.nowMs);
    } else this.#serve(node, happening.stream);
    this.#drain(node);
  }

  #serve(node: Node, stream: Stream): void {
    // Who is not there takes no connection, and is sent nothing.
    this.#bytes += this.#sizeOf(stream.request);
    const answer = node.core.handleStream(stream.request, this.nowMs);
    if (answer !== undefined) this.#bytes += this.#sizeOf(answer);
    this.#wheel.schedule(this.#latencyMs(), { type: "answer", stream, answer });
  }

  #answer({ stream, answer }: Happening & { readonly type: "answer" }): void {
    const { asker, life, id } = stream;
    if (asker.life !== life) return;
    if (asker.held !== undefined) {
      // It reads the answer when it goes on.
      this.#wheel.schedule(10, { type: "answer", stream, answer });
      return;
    }
    if (answer === undefined) asker.core.handleStreamFailure(id, this.nowMs);
    else asker.core.handleStreamAnswer(id, answer, this.nowMs);
    this.#drain(asker);
  }

  #drain(node: Node): void {
    for (const effect of node.core.drain()) this.#carryOut(node, effect);
  }

  #carryOut(node: Node, effect: Effect): void {
    switch (effect.type) {
      case "schedule": {
        const { timer, delayMs } = effect;
        this.#wheel.schedule(delayMs, { type: "timer", node, life: node.life, timer });
        return;
      }
      case "send-packet": {
        const { random, loss } = this.#options;
        this.#packets += 1;
        this.#bytes += effect.bytes.length;
        const to = this.#byHost.get(effect.to.host);
        if (to === undefined || random.next() < loss) return;
        const from = node.core.address;
        this.#wheel.schedule(this.#latencyMs(), {
          ...{ type: "packet", node: this.#nodes[to]!, from, bytes: effect.bytes },
        });
        return;
      }
      case "open-stream":
        this.#open(node, effect);
        return;
      case "notify":
        this.#options.onEvent(node.index, effect.event);
        return;
      // Nobody has a host name here.
      case "resolve":
    }
  }

  #open(node: Node, effect: Effect & { readonly type: "open-stream" }): void {
    const { to, request, streamId: id, timeoutMs } = effect;
    const stream = { asker: node, life: node.life, id, request };
    const target = this.#nodes[this.#byHost.get(to.host) ?? -1];
    if (target !== undefined) {
      // Two hops to connect, one for the request.
      const delayMs = this.#latencyMs() + this.#latencyMs() + this.#latencyMs();
      this.#wheel.schedule(delayMs, { type: "request", node: target, stream });
    }
    this.#wheel.schedule(timeoutMs, { type: "answer", stream, answer: undefined });
  }

  #latencyMs(): number {
    return this.#options.random.range(...LATENCY_MS);
  }

  /**
   * Bytes on the wire. States of thousands are much alike, and take longer to compress than all
   * else: one in 50 is.
   */
  #sizeOf(message: StreamMessage): number {
    const entries = message.type === "push-pull" ? message.entries.length : 0;
    const isLarge = entries > 1_000;
    if (isLarge && this.#largeStates++ % 50 > 0) return Math.round(entries * this.#entryBytes);
    const { compressStreams: compress } = profileConfig(this.#options.profile);
    const { length } = encodeStream(message, { compress });
    if (isLarge) this.#entryBytes = length / entries;
    return length;
  }
}

/** Names as long as those of servers. */
export function nameOf(index: number): string {
  return `server-${String(index).padStart(6, "0")}.example.net`;
}

/** 64 bytes that do not compress, as keys and ids do not. */
export function metaOf(text: string): Uint8Array {
  return createHash("sha512").update(text).digest();
}

function announcementOf(index: number): Announcement {
  const ip = ipBytes(hostOf(index))!;
  const name = nameOf(index);
  const meta = metaOf(name);
  return { name, ip, port: PORT, incarnation: 1, meta, versions: defaultVersions, extensions: 1 };
}

function hostOf(index: number): string {
  return `10.${(index >> 16) & 255}.${(index >> 8) & 255}.${index & 255}`;
}
