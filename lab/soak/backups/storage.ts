import { buffer } from "node:stream/consumers";
import type { Random } from "@waggle/simkit";
import type { Bucket } from "../../../packages/node/src/backups/bucket/bucket.ts";
import { BucketError } from "../../../packages/node/src/backups/bucket/errors.ts";
import type { BucketContext } from "../../../packages/node/src/backups/bucket/request.ts";

export type RequestKind = "create" | "upload" | "abort" | "read" | "put" | "delete";

/** A storage service in memory. Its failures are those that outlast the client's retries. */
export class Storage {
  /** By their URLs. */
  readonly objects = new Map<string, Buffer>();
  /** The objects that a read has returned damaged. */
  readonly misread = new Set<string>();
  /** The probability with which a request fails, before or after its effect. */
  failureRate = 0;
  /** The kind of request that the credentials do not allow. */
  denied: RequestKind | undefined;
  onDenied: (kind: RequestKind, url: string) => void = () => undefined;
  onDelete: (url: string) => void = () => undefined;
  readonly #uploads = new Set<string>();
  readonly #random: Random;
  #serial = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  open({ access, clock, signal }: BucketContext): Bucket {
    const urlOf = (name: string): string => `${access.url}/${name}`;
    const request = async <T>(kind: RequestKind, name: string, effect: () => T): Promise<T> => {
      signal.throwIfAborted();
      const delayMs = this.#random.range(0, 4_000);
      await new Promise<void>((resolve) => clock.setTimer(delayMs, resolve));
      if (kind === this.denied) {
        this.onDenied(kind, urlOf(name));
        throw new BucketError(kind, "denied", { code: "AccessDenied", status: 403 });
      }
      const fails = this.#random.chance(this.failureRate);
      if (fails && this.#random.chance(0.5)) throw new BucketError(kind, "the request was lost");
      // A request that is on its way takes effect even if its sender has gone.
      const result = effect();
      if (fails) throw new BucketError(kind, "the response was lost");
      signal.throwIfAborted();
      return result;
    };
    const get = (name: string): Buffer => {
      const object = this.objects.get(urlOf(name));
      if (object === undefined) {
        throw new BucketError("read", "no", { code: "NoSuchKey", status: 404 });
      }
      if (!this.#random.chance(this.failureRate / 4)) return object;
      this.misread.add(urlOf(name));
      return object.subarray(1);
    };
    const bucket: Partial<Bucket> = {
      createUpload: (name) =>
        request("create", name, () => {
          const id = String(++this.#serial);
          this.#uploads.add(id);
          return id;
        }),
      upload: async (name, id, content) => {
        const object = await buffer(content as AsyncIterable<Uint8Array>);
        await request(
          "upload",
          name,
          () => this.#uploads.delete(id) && this.objects.set(urlOf(name), object),
        );
      },
      abortUpload: (name, id) => request("abort", name, () => void this.#uploads.delete(id)),
      put: (name, body) =>
        request("put", name, () => void this.objects.set(urlOf(name), Buffer.from(body))),
      delete: (name) =>
        request("delete", name, () => {
          if (this.objects.delete(urlOf(name))) this.onDelete(urlOf(name));
        }),
      async *read(name) {
        yield await request("read", name, () => get(name));
      },
    };
    return bucket as Bucket;
  }
}
