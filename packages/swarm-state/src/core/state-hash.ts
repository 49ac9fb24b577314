import { hashPlain } from "./hash-plain.ts";
import { LargeMap } from "./large-map.ts";
import type { CoreObject, Model } from "./model.ts";
import { PerKind } from "./tables.ts";

/**
 * The name of the hash scheme. Change it if the same log can yield a different hash than in an
 * earlier release.
 */
const SCHEME = "waggle-objects/1";

/** A hash of all objects of a store. Only hashes with the same `scheme` can be compared. */
export interface StateHash {
  readonly scheme: string;
  readonly hash: string;
}

/** The sum of the hashes of all objects. It does not depend on the order of the writes. */
export class HashSum<O extends CoreObject> {
  readonly #model: Model<O, unknown>;
  /** Object hashes by ID, so that a replaced or deleted object need not be hashed again. */
  readonly #hashes = new PerKind(() => new LargeMap<number>());
  #sum = 0;

  constructor(model: Model<O, unknown>) {
    this.#model = model;
  }

  get value(): StateHash {
    return { scheme: SCHEME, hash: (this.#sum >>> 0).toString(16).padStart(8, "0") };
  }

  put(object: O): void {
    const hashes = this.#hashes.of(object.kind);
    const hash = hashPlain(this.#model.replicatedOf(object));
    this.#sum = (this.#sum - (hashes.get(object.id) ?? 0) + hash) | 0;
    hashes.set(object.id, hash);
  }

  remove(object: O): void {
    const hashes = this.#hashes.of(object.kind);
    this.#sum = (this.#sum - (hashes.get(object.id) ?? 0)) | 0;
    hashes.delete(object.id);
  }
}
