import { actionSchema, type Attribution } from "./codec/entry.ts";
import { WriteSet } from "../../core/write-set.ts";
import { StoreError } from "../../core/errors.ts";
import { OBJECT_BYTES_MAX } from "../../core/limits.ts";
import { swarmStateVersion } from "./lookups.ts";
import { ManagersTooOldError } from "./errors.ts";
import { addressesOf, holdsAddresses } from "../objects/address-holders.ts";
import { isObjectKind, KINDS, objectKey } from "../objects/object.ts";
import type { ObjectDraft, ObjectKind, SwarmObject } from "../objects/object.ts";
import { newContentOf } from "../objects/state-version.ts";
import { validateAndMeasure } from "../objects/validate-object.ts";
import { jsonBytes, type PlainSize } from "../../helpers/schema/plain.ts";
import type { Change, Transaction, UserAction } from "./store.ts";
import { addressKey } from "./tables/index-keys.ts";
import { nameOf } from "./tables/name-index.ts";
import type { SwarmTables } from "./tables/tables.ts";
import { TablesView } from "./view.ts";

const ADDRESS_HOLDERS = ["task", "node", "service"] as const;

/** The inputs of a transaction. */
export interface TransactionSetup {
  /** The speculative state: committed objects and changes in flight. */
  readonly below: SwarmTables;
  readonly index: number;
  readonly nowMs: number;
  /**
   * Version of all objects that it writes until the entry has a log index. Negative, so it never
   * equals one.
   */
  readonly provisionalVersion: number;
}

/** A running transaction. Its changes are visible only to itself. */
export class OpenTransaction extends TablesView implements Transaction {
  readonly #setup: TransactionSetup;
  readonly #writes: WriteSet<SwarmObject>;
  attribution: Attribution = {};

  constructor(setup: TransactionSetup) {
    const writes = new WriteSet(setup.below, ({ kind, id }) => objectKey(kind, id));
    super(writes.tables, () => setup.index);
    this.#setup = setup;
    this.#writes = writes;
  }

  get nowMs(): number {
    return this.#setup.nowMs;
  }

  create<T extends SwarmObject>(draft: ObjectDraft<T>): void {
    const { nowMs, provisionalVersion } = this.#setup;
    const object: unknown = {
      ...draft,
      specIndex: undefined,
      createdAtMs: nowMs,
      updatedAtMs: nowMs,
      version: provisionalVersion,
    };
    this.#check(object);
    this.#writes.assertAbsent(object);
    this.#write("create", object);
  }

  update(object: SwarmObject): void {
    const { nowMs, provisionalVersion } = this.#setup;
    this.#check(object);
    const stored = this.#writes.tables.of(object.kind).get(object.id);
    if (stored === undefined) throw notFound(object.kind, object.id);
    this.#writes.assertVersion(object);
    const updated = {
      ...object,
      version: provisionalVersion,
      specIndex: this.#specIndexOf(object, stored),
      createdAtMs: stored.createdAtMs,
      updatedAtMs: nowMs,
    };
    this.#write("update", Object.freeze(updated));
  }

  /**
   * Undefined if this transaction changes the spec. To keep the spec, pass the same `spec` object
   * that was read.
   */
  #specIndexOf(object: SwarmObject, stored: SwarmObject): number | undefined {
    const isWrittenByManagers =
      object.kind === "node" ||
      object.kind === "service" ||
      (object.kind === "cluster" && object.authority !== undefined);
    if (!isWrittenByManagers || !("spec" in stored) || object.spec !== stored.spec) {
      return undefined;
    }
    const index = stored.specIndex ?? stored.version;
    return index === this.#setup.provisionalVersion ? undefined : index;
  }

  delete(kind: ObjectKind, id: string): void {
    this.#writes.assertOpen();
    const stored = isObjectKind(kind) ? this.#writes.tables.of(kind).get(id) : undefined;
    if (stored === undefined) throw notFound(kind, id);
    this.#writes.delete(stored);
  }

  attribute(user: string, action?: UserAction): void {
    this.#writes.assertOpen();
    this.attribution = { user, action: action && actionSchema.read(action, "action") };
  }

  /** Calls `write`, and ends the transaction. */
  run<T>(write: (tx: Transaction) => T): {
    readonly result: T;
    readonly changes: readonly Change[];
  } {
    return { result: this.#writes.run(write, this), changes: this.#writes.changes };
  }

  #check(object: unknown): asserts object is SwarmObject {
    this.#writes.assertOpen();
    let size: PlainSize;
    try {
      size = validateAndMeasure(object);
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new StoreError("invalid-object", `invalid object: ${reason}`, { cause });
    }
    if (size.bytesMax > OBJECT_BYTES_MAX && jsonBytes(object as SwarmObject) > OBJECT_BYTES_MAX) {
      throw new StoreError("too-large", `the object is larger than ${OBJECT_BYTES_MAX} bytes`);
    }
  }

  #write(type: "create" | "update", object: SwarmObject): void {
    this.#checkUnderstood(object);
    this.#checkName(object);
    this.#checkAddresses(object);
    this.#writes.put(type, object);
  }

  #checkName(object: SwarmObject): void {
    const name = nameOf(object);
    if (name === undefined || !KINDS[object.kind].uniqueName) return;
    const named = this.#writes.tables.of(object.kind).named(name);
    for (let id = named.after(""); id !== undefined; id = named.after(id)) {
      if (id !== object.id) {
        throw new StoreError("name-conflict", `${object.kind} ${id} already has the name ${name}`);
      }
    }
  }

  #checkAddresses(object: SwarmObject): void {
    const addresses = addressesOf(object);
    if (addresses.length === 0) return;
    const before = this.#writes.tables.of(object.kind).get(object.id);
    if (before !== undefined && addressesOf(before) === addresses) return;
    for (const address of addresses) {
      for (const kind of ADDRESS_HOLDERS) {
        for (const other of this.listBy(kind, "address", addressKey(address))) {
          if (other.id !== object.id && holdsAddresses(other)) {
            throw new StoreError(
              "address-conflict",
              `${kind} ${other.id} already has the address ${address.address} in network ${address.networkId}`,
            );
          }
        }
      }
    }
  }

  /** Refuses content that some managers do not understand: they would stop at the log entry. */
  #checkUnderstood(object: SwarmObject): void {
    const content = newContentOf(object);
    // A store without a cluster object has no other managers.
    if (content === undefined || this.count("cluster") === 0) return;
    const { stateVersion: needed, path } = content;
    const understood = swarmStateVersion(this);
    if (needed > understood) {
      throw new ManagersTooOldError(
        `${object.kind} ${object.id}${path && `, ${path},`} needs state version ${needed}; the managers share version ${understood}`,
        { kind: object.kind, ...content },
      );
    }
  }
}

function notFound(kind: string, id: string): StoreError {
  return new StoreError("not-found", `no ${kind} ${id}`);
}
