import type { MemberEvent } from "../events.ts";
import type { Member } from "../member.ts";
import { isNewer, entryKeyOf, type TableEntry } from "../table/entry.ts";
import type { SwimDriverStatus } from "./driver.ts";
import type { ClockPort } from "./ports.ts";
import { isCodecError, isSwimError, SwimError } from "../errors.ts";
import {
  tableNameBytesMax,
  tableSyncBytesMax,
  tableValueBytesMax,
  userMessageBytesMax,
} from "../limits.ts";
import { noBytes } from "../codec/bytes.ts";
import { encodeText } from "../codec/text.ts";
import { isInBuckets } from "../internal/bucket-digest.ts";
import { decodeEntries, encodeEntries, ENTRY_BYTES_MAX } from "../table/codec.ts";
import { hashEntryKey, TABLE_BUCKETS, TableStore } from "../table/store.ts";
import { type TableChange, type TableValue, TableWatcher } from "../table/watcher.ts";
import { checkRandom, requireBytes, requireMethods, requireType } from "../argument-checks.ts";
import { checkedClock } from "./check-ports.ts";
import { createSystemClock } from "./system-clock.ts";

/** The member API that replicated tables need. `SwimDriver` implements it. */
export interface TablesPort {
  readonly name: string;
  /** Maximum bytes of a request and of its response. */
  readonly requestBytesMax: number;
  status(): SwimDriverStatus;
  member(name: string): Pick<Member, "state"> | undefined;
  members(): readonly Pick<Member, "name" | "state">[];
  subscribe(listener: (event: MemberEvent) => void): () => void;
  /** Subscribes to application messages. Returns an unsubscribe function. */
  subscribeMessages(listener: (payload: Uint8Array) => void): () => void;
  broadcast(
    payload: Uint8Array,
    options: { readonly key: string; readonly isPassedOn: boolean },
  ): void;
  request(name: string, kind: number, body: Uint8Array): Promise<Uint8Array | undefined>;
  /** Registers a handler for requests of one kind. Returns an unregister function. */
  serve(kind: number, answer: (body: Uint8Array) => Uint8Array | undefined): () => void;
}

/** Options of `createTables`. */
export interface TablesOptions {
  /** Mean time between anti-entropy syncs with another member, in milliseconds. Default 5 000. */
  readonly syncIntervalMs?: number | undefined;
  /**
   * How long to remember deletions, and the entries of a failed member, in milliseconds. Default 30
   * minutes.
   */
  readonly retentionMs?: number | undefined;
  /** Default: the system clock. */
  readonly clock?: ClockPort | undefined;
  /** Random numbers in [0, 1). Default `Math.random`. */
  readonly random?: (() => number) | undefined;
}

/**
 * Tables that all members replicate: `topic → key → value`. An entry belongs to the member that
 * wrote it. While its owner is suspected or dead, the entry is hidden, not deleted.
 */
export interface Tables extends Disposable {
  /**
   * Writes a value, owned by this member. Up to about 900 bytes spread by gossip in a fraction of a
   * second; larger values spread by anti-entropy sync, within a few intervals.
   * @throws SwimError `invalid-argument`, `not-running`; nothing changes then
   */
  put(topic: string, key: string, value: Uint8Array): void;
  /**
   * Deletes an entry of this member. Returns false if there is none.
   * @throws SwimError `not-running`
   */
  delete(topic: string, key: string): boolean;
  get(topic: string, key: string): TableValue | undefined;
  /** Returns the visible entries of a topic, in no particular order. */
  list(topic: string): readonly TableValue[];
  /** Yields the visible entries, then every change, until `signal` aborts or the loop ends. */
  watch(
    topic: string,
    options?: { readonly signal?: AbortSignal },
  ): AsyncIterableIterator<TableChange, undefined>;
  /**
   * Ends all timers and watches. Happens automatically soon after the member stops. Other members
   * keep the entries as long as this member is alive.
   */
  stop(): void;
}

/** First byte of application messages that belong to tables. */
const MARK = 0xd7;

/** Request kinds. */
const Kind = { digest: 16, push: 17 } as const;

/**
 * Creates replicated tables on a running member. A member can have one such set.
 * @throws SwimError `invalid-argument` if the member already has tables, or a time is not positive
 */
export function createTables(member: TablesPort, options: TablesOptions = {}): Tables {
  return new MemberTables(member, options);
}

class MemberTables implements Tables {
  readonly #member: TablesPort;
  readonly #clock: ClockPort;
  readonly #random: () => number;
  readonly #syncIntervalMs: number;
  readonly #retentionMs: number;
  readonly #store: TableStore;
  /** Values that this member wrote since its start. */
  readonly #own = new Map<string, Uint8Array>();
  readonly #watchers = new Set<TableWatcher>();
  readonly #missingSinceMs = new Map<string, number>();
  /**
   * Keys that were corrected since the last anti-entropy sync, with the latest entry that arrived
   * afterwards. Limits the rate of corrections: two nodes with the same name would otherwise
   * overwrite each other at gossip speed.
   */
  readonly #corrected = new Map<string, TableEntry | undefined>();
  readonly #disposers: (() => void)[];
  #cancelSync: () => void = () => undefined;
  #isStopped = false;

  constructor(member: TablesPort, options: TablesOptions) {
    const random = options.random ?? Math.random;
    requireType(random, "random", "function");
    requireMethods(member, "driver", ["serve", "request", "broadcast"]);
    this.#member = member;
    this.#clock = options.clock ? checkedClock(options.clock) : createSystemClock();
    this.#random = () => checkRandom(random());
    this.#syncIntervalMs = options.syncIntervalMs ?? 5_000;
    this.#retentionMs = options.retentionMs ?? 1_800_000;
    if (!(this.#syncIntervalMs > 0 && this.#retentionMs > 0)) {
      throw new SwimError("invalid-argument", "syncIntervalMs and retentionMs must be positive");
    }
    this.#store = new TableStore(({ topic, key }) => {
      this.#touch(topic, key);
    });
    this.#disposers = [
      member.serve(Kind.digest, (body) => this.#answerDigest(body)),
      member.serve(Kind.push, (body) => {
        this.#mergeBytes(body);
        return noBytes;
      }),
      member.subscribe((event) => {
        this.#onMemberEvent(event);
      }),
      member.subscribeMessages((payload) => {
        if (payload[0] === MARK) this.#mergeBytes(payload.subarray(1));
      }),
    ];
    this.#scheduleSync();
  }

  put(topic: string, key: string, value: Uint8Array): void {
    checkName(topic, "topic");
    checkName(key, "key");
    requireBytes(value, "a value");
    if (value.length > tableValueBytesMax) {
      throw new SwimError(
        "invalid-argument",
        `the value has ${value.length} bytes; the limit is ${tableValueBytesMax}`,
      );
    }
    this.#assertRunning();
    const copy = new Uint8Array(value);
    this.#own.set(entryKeyOf({ topic, key }), copy);
    this.#write(topic, key, copy);
  }

  delete(topic: string, key: string): boolean {
    this.#assertRunning();
    this.#own.delete(entryKeyOf({ topic, key }));
    const held = this.#store.get(topic, key);
    if (held?.value === undefined || held.owner !== this.#member.name) return false;
    this.#write(topic, key, undefined);
    return true;
  }

  get(topic: string, key: string): TableValue | undefined {
    const entry = this.#store.get(topic, key);
    return entry && this.#visible(entry);
  }

  list(topic: string): readonly TableValue[] {
    const found: TableValue[] = [];
    for (const entry of this.#store.entries()) {
      const value = entry.topic === topic ? this.#visible(entry) : undefined;
      if (value !== undefined) found.push(value);
    }
    return found;
  }

  watch(
    topic: string,
    { signal }: { readonly signal?: AbortSignal } = {},
  ): AsyncIterableIterator<TableChange, undefined> {
    const abort = (): void => {
      watcher.end();
    };
    const forget = (): void => {
      this.#watchers.delete(watcher);
      signal?.removeEventListener("abort", abort);
    };
    const watcher = new TableWatcher(topic, (key) => this.get(topic, key), forget);
    this.#watchers.add(watcher);
    for (const { key } of this.list(topic)) watcher.touch(key);
    signal?.addEventListener("abort", abort);
    if (signal?.aborted === true || this.#isStopped) watcher.end();
    return watcher;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelSync();
    for (const end of this.#disposers.splice(0)) end();
    for (const watcher of [...this.#watchers]) watcher.end();
  }

  [Symbol.dispose](): void {
    this.stop();
  }

  /**
   * Throws before any change if the member is not running, because it could not inform the others.
   */
  #assertRunning(): void {
    const status = this.#member.status();
    if (status !== "running") throw new SwimError("not-running", `the member is ${status}`);
  }

  #write(topic: string, key: string, value: Uint8Array | undefined): void {
    const owner = this.#member.name;
    this.#broadcast(this.#store.write({ topic, key, owner, value }, this.#clock.now()));
  }

  /**
   * Broadcasts an entry; it replaces a queued older entry of the key. Entries that are too large
   * spread by anti-entropy sync.
   */
  #broadcast(entry: TableEntry): void {
    const payload = encodeEntries([entry], this.#clock.now(), 1);
    payload[0] = MARK;
    if (payload.length > userMessageBytesMax) return;
    const isPassedOn = entry.owner !== this.#member.name;
    this.#member.broadcast(payload, { key: `table ${entryKeyOf(entry)}`, isPassedOn });
  }

  #mergeBytes(bytes: Uint8Array): void {
    this.#merge(tryDecode(bytes, this.#clock.now()));
  }

  #merge(entries: readonly TableEntry[]): void {
    const nowMs = this.#clock.now();
    for (const entry of entries) {
      const ageMs = nowMs - (entry.deletedMs ?? nowMs);
      // Other members may still have entries that were forgotten here.
      if (ageMs > this.#retentionMs || this.#isGone(entry.owner, nowMs)) continue;
      if (!this.#store.merge(entry)) continue;
      // After `leave`, the member still receives gossip but does not forward it.
      if (this.#member.status() !== "running") continue;
      if (entry.owner === this.#member.name) this.#correct(entry);
      // Do not rebroadcast old tombstones: most members know them, and some may have just expired
      // them.
      else if (ageMs < this.#retentionMs / 2) this.#broadcast(entry);
    }
  }

  /** Overwrites a stale entry that peers still hold from this member's previous run. */
  #correct(entry: TableEntry): void {
    const { topic, key, value } = entry;
    const entryKey = entryKeyOf(entry);
    const mustWait = this.#corrected.has(entryKey);
    this.#corrected.set(entryKey, mustWait ? entry : undefined);
    if (mustWait) return;
    const own = this.#own.get(entryKey);
    if (own !== undefined || value !== undefined) this.#write(topic, key, own);
  }

  #correctAgain(): void {
    const waiting = [...this.#corrected.values()].filter((entry) => entry !== undefined);
    this.#corrected.clear();
    if (this.#member.status() !== "running") return;
    // A newer entry may have arrived meanwhile.
    for (const entry of waiting) {
      if (this.#store.get(entry.topic, entry.key) === entry) this.#correct(entry);
    }
  }

  #visible({ topic, key, value, owner }: TableEntry): TableValue | undefined {
    if (value === undefined) return undefined;
    const isAlive = owner === this.#member.name || this.#member.member(owner)?.state === "alive";
    return isAlive ? { topic, key, value, owner } : undefined;
  }

  #touch(topic: string, key: string): void {
    for (const watcher of this.#watchers) if (watcher.topic === topic) watcher.touch(key);
  }

  /** Shows and hides the entries of a member when its state changes. */
  #onMemberEvent({ type, member }: MemberEvent): void {
    if (type === "update") return;
    for (const { topic, key, owner } of this.#store.entries()) {
      if (owner === member.name) this.#touch(topic, key);
    }
  }

  #scheduleSync(): void {
    const delayMs = this.#syncIntervalMs * (0.5 + this.#random());
    this.#cancelSync = this.#clock.setTimer(delayMs, () => {
      if (this.#member.status() === "stopped") {
        this.stop();
        return;
      }
      this.#correctAgain();
      this.#forget();
      this.#scheduleSync();
      void this.#sync();
    });
  }

  #forget(): void {
    const nowMs = this.#clock.now();
    const gone = new Set<string>();
    for (const owner of new Set([...this.#store.entries()].map((entry) => entry.owner))) {
      if (this.#isActive(owner)) this.#missingSinceMs.delete(owner);
      else if (!this.#missingSinceMs.has(owner)) this.#missingSinceMs.set(owner, nowMs);
      if (this.#isGone(owner, nowMs)) gone.add(owner);
    }
    this.#store.forget(nowMs - this.#retentionMs, (owner) => gone.has(owner));
    // Remember a missing owner for twice the retention time, because other members may still send
    // back its expired entries.
    for (const [owner, sinceMs] of this.#missingSinceMs) {
      if (nowMs - sinceMs > 2 * this.#retentionMs) this.#missingSinceMs.delete(owner);
    }
  }

  #isActive(owner: string): boolean {
    const state = owner === this.#member.name ? "alive" : this.#member.member(owner)?.state;
    return state === "alive" || state === "suspect";
  }

  /** Whether a member left, or failed so long ago that its entries are forgotten. */
  #isGone(owner: string, nowMs: number): boolean {
    if (this.#isActive(owner)) return false;
    const sinceMs = this.#missingSinceMs.get(owner) ?? nowMs;
    return this.#member.member(owner)?.state === "left" || nowMs - sinceMs > this.#retentionMs;
  }

  /** Compares tables with one other member and exchanges the differences. */
  async #sync(): Promise<void> {
    const others = this.#member
      .members()
      .filter(({ name, state }) => state === "alive" && name !== this.#member.name);
    const peer = others[Math.floor(this.#random() * others.length)];
    if (peer === undefined) return;
    const answer = await this.#request(peer.name, Kind.digest, this.#store.digest.encode());
    if (answer === undefined || answer.length < TABLE_BUCKETS / 8) return;
    const buckets = answer.subarray(0, TABLE_BUCKETS / 8);
    const theirs = tryDecode(answer.subarray(TABLE_BUCKETS / 8), this.#clock.now());
    const known = new Map(theirs.map((entry) => [entryKeyOf(entry), entry]));
    this.#merge(theirs);
    const news = this.#entriesOf((entry) => {
      const held = known.get(entryKeyOf(entry));
      const isMissingOnPeer = held === undefined || isNewer(entry, held);
      return isMissingOnPeer && isInBuckets(buckets, hashEntryKey(entry));
    });
    if (news.length === 0) return;
    await this.#request(peer.name, Kind.push, encodeEntries(news, this.#clock.now()));
  }

  async #request(name: string, kind: number, body: Uint8Array): Promise<Uint8Array | undefined> {
    try {
      return await this.#member.request(name, kind, body);
    } catch (error) {
      // The member has stopped meanwhile.
      if (isSwimError(error)) return undefined;
      throw error;
    }
  }

  /** Responds to a digest with `one bit per differing bucket | the entries of those buckets`. */
  #answerDigest(body: Uint8Array): Uint8Array | undefined {
    const buckets = this.#store.digest.compare(body);
    if (buckets === undefined) return undefined;
    const entries = this.#entriesOf((entry) => isInBuckets(buckets, hashEntryKey(entry)));
    const answer = encodeEntries(entries, this.#clock.now(), buckets.length);
    answer.set(buckets);
    return answer;
  }

  /**
   * Returns matching entries, as many as one exchange can carry. The rest follows in the next
   * exchange.
   */
  #entriesOf(isWanted: (entry: TableEntry) => boolean): readonly TableEntry[] {
    const found: TableEntry[] = [];
    let leftBytes = Math.min(tableSyncBytesMax, this.#member.requestBytesMax - TABLE_BUCKETS / 8);
    const wanted = [...this.#store.entries()].filter(isWanted);
    // Starts at a random entry, so that each exchange sends a different part.
    const start = Math.floor(this.#random() * wanted.length);
    for (const entry of [...wanted.slice(start), ...wanted.slice(0, start)]) {
      const bytes = ENTRY_BYTES_MAX + (entry.value?.length ?? 0);
      if (bytes > leftBytes) continue;
      leftBytes -= bytes;
      found.push(entry);
    }
    return found;
  }
}

function tryDecode(bytes: Uint8Array, nowMs: number): readonly TableEntry[] {
  try {
    return decodeEntries(bytes, nowMs);
  } catch (error) {
    if (!isCodecError(error)) throw error;
    return [];
  }
}

function checkName(name: string, what: string): void {
  requireType(name, `a ${what}`, "string");
  const { length } = encodeText(name);
  if (length > 0 && length <= tableNameBytesMax) return;
  throw new SwimError("invalid-argument", `a ${what} must have 1 to ${tableNameBytesMax} bytes`);
}
