import { createRandom } from "@waggle/simkit";
import { encodeMessage } from "../../src/codec/message/encode-message.ts";
import { decodePacket } from "../../src/codec/packet/decode-packet.ts";
import { packParts } from "../../src/codec/packet/pack-parts.ts";
import {
  type Address,
  type Announcement,
  createSwim,
  type Effect,
  type StateEntry,
  type StreamMessage,
  type SwimConfig,
  type SwimHooks,
  type SwimOptions,
  type Timer,
} from "../../src/index.ts";
import type { PacketMessage } from "../../src/codec/wire-messages.ts";
import { hashOfText } from "../../src/internal/hash.ts";
import { ipBytes } from "../../src/ip.ts";

const names = new Map<string, string>();

/**
 * The address of a node in these tests. It follows from the name, so a simulation does not depend
 * on the tests before it.
 */
export function addressOf(name: string): Address {
  for (let hash = hashOfText(name); ; hash += 1) {
    const host = `10.${(hash >> 16) & 255}.${(hash >> 8) & 255}.${hash & 255}`;
    if ((names.get(host) ?? name) !== name) continue;
    names.set(host, name);
    return { host, port: 7946 };
  }
}

export const nameAt = ({ host }: Address): string => names.get(host) ?? host;

/** What a node says of itself. */
export function says(
  name: string,
  incarnation = 1,
  more: { readonly meta?: Uint8Array; readonly at?: string; readonly extensions?: number } = {},
): Announcement {
  const { host, port } = addressOf(more.at ?? name);
  return {
    ...{ name, incarnation, port },
    ip: ipBytes(host)!,
    meta: more.meta ?? new Uint8Array(0),
    versions: Uint8Array.of(1, 5, 2, 0, 0, 0),
    extensions: more.extensions ?? 0,
  };
}

export const alive = (...about: Parameters<typeof says>) =>
  ({ type: "alive", announcement: says(...about) }) as const;

export const held = (
  state: StateEntry["state"],
  ...about: Parameters<typeof says>
): StateEntry => ({ announcement: says(...about), state });

export const pushPull = (...entries: StateEntry[]) =>
  ({ type: "push-pull", isJoin: false, entries, userState: new Uint8Array(0) }) as const;

export const ack = (sequence: number) =>
  ({ type: "ack", sequence, payload: new Uint8Array(0) }) as const;

export const ping = (target: string, from: string, sequence = 5) => {
  const { name, ip, port } = says(from);
  return { type: "ping", sequence, target, source: { name, ip, port } } as const;
};

interface Setup extends Pick<SwimOptions, "profile" | "known" | "incarnation"> {
  readonly hooks?: SwimHooks;
}

/**
 * One core named `a`, whose peers are played by the test. Time is passed in; timers fire when told.
 */
export function setup(config: Partial<SwimConfig> = {}, options: Setup = {}) {
  const core = createSwim({
    name: "a",
    address: addressOf("a"),
    random: createRandom(1),
    config: { streamProbe: false, neighbourProbe: false, suspicionScaleMin: 2, ...config },
    ...options,
  });
  const timers: { timer: Timer; atMs: number; order: number }[] = [];
  let nowMs = 0;

  const collect = (): Effect[] => {
    const effects = core.drain();
    for (const effect of effects) {
      if (effect.type === "schedule") {
        timers.push({ timer: effect.timer, atMs: nowMs + effect.delayMs, order: timers.length });
      }
    }
    return effects;
  };
  core.start(0);
  collect();

  return {
    core,
    timers,
    now: () => nowMs,
    jump: (forMs: number) => void (nowMs += forMs),
    receive: (from: string, ...messages: PacketMessage[]): Effect[] => {
      core.handlePacket(addressOf(from), packParts(messages.map(encodeMessage)), nowMs);
      return collect();
    },
    stream: (message: StreamMessage): StreamMessage | undefined =>
      core.handleStream(message, nowMs),
    run: (act: (core: ReturnType<typeof createSwim>, nowMs: number) => void): Effect[] => {
      act(core, nowMs);
      return collect();
    },
    /** Fires timers in order until the time is over. */
    pass: (forMs: number): Effect[] => {
      const endMs = nowMs + forMs;
      const effects: Effect[] = [];
      for (;;) {
        timers.sort((x, y) => x.atMs - y.atMs || x.order - y.order);
        const next = timers[0];
        if (next === undefined || next.atMs > endMs) break;
        timers.shift();
        nowMs = Math.max(nowMs, next.atMs);
        core.handleTimer(next.timer, nowMs);
        effects.push(...collect());
      }
      nowMs = endMs;
      return effects;
    },
  };
}

/** The messages of a packet. */
export const read = (bytes: Uint8Array): readonly PacketMessage[] => decodePacket(bytes).messages;

/** The sequences of the pings sent to a member. */
export const pingsTo = (name: string, effects: readonly Effect[]): number[] =>
  effects.flatMap((effect) =>
    effect.type === "send-packet" && nameAt(effect.to) === name
      ? read(effect.bytes).flatMap((message) => (message.type === "ping" ? [message.sequence] : []))
      : [],
  );

/** What was sent, one line per message; acks, pings and rumours with their main fields. */
export function sent(effects: readonly Effect[]): string[] {
  return effects.flatMap((effect) => {
    if (effect.type !== "send-packet") return [];
    return read(effect.bytes).map((message) => `${nameAt(effect.to)} < ${lineOf(message)}`);
  });
}

function lineOf(message: PacketMessage): string {
  switch (message.type) {
    case "ping":
      return `ping ${message.target}`;
    case "indirect-ping":
      return `indirect-ping ${message.target} by ${message.source?.name ?? ""}`;
    case "alive":
      return `alive ${message.announcement.name} ${message.announcement.incarnation}`;
    case "suspect":
    case "dead":
      return `${message.type} ${message.name} ${message.incarnation} by ${message.from}`;
    case "ack":
    case "nack":
    case "user":
      return message.type;
  }
}

export const told = (effects: readonly Effect[]) =>
  effects.flatMap((effect) => (effect.type === "notify" ? [effect.event.type] : []));

/** Answers all pings among the effects as their targets would, except in the name of the silent. */
export function answerPings(
  node: ReturnType<typeof setup>,
  effects: readonly Effect[],
  silent: readonly string[] = [],
): void {
  for (const effect of effects) {
    if (effect.type === "send-packet") {
      for (const message of read(effect.bytes)) {
        if (message.type === "ping" && !silent.includes(message.target)) {
          node.receive(message.target, ack(message.sequence));
        }
      }
    }
  }
}
