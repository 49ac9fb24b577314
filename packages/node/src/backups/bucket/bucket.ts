import { backoffMs, sleep, withDeadline } from "@waggle/swarm-state/internal";
import { BucketError, ignoreAbsent, isTransient } from "./errors.ts";
import {
  BUCKET_ATTEMPTS_MAX,
  BUCKET_BACKOFF,
  BUCKET_PAGES_MAX,
  BUCKET_PART_BYTES,
} from "./limits.ts";
import { parseLocation } from "./location.ts";
import { type BucketContext, type BucketRequest, readXml, sendRequest } from "./request.ts";
import { childElements, childText, escapeXml } from "./xml.ts";

/** Time for which no data may move while the storage service joins the parts of an object. */
const BUCKET_COMPLETE_STALL_MS = 900_000;
/** Time to abort an upload that has failed or was cancelled. */
const BUCKET_ABORT_MS = 10_000;

type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

const NOT_S3 = "the response is not that of an S3 service";

/** The objects under one prefix of a bucket. All methods retry, and then throw a BucketError. */
export class Bucket {
  readonly #context: BucketContext;
  readonly #location: ReturnType<typeof parseLocation>;

  /** @throws NodeError `invalid-argument` */
  constructor(context: BucketContext) {
    this.#context = context;
    this.#location = parseLocation(context.access);
  }

  /** Lists the objects whose names begin with `start`, without those in subfolders. */
  async *list(start = ""): AsyncGenerator<{ name: string; bytes: number }> {
    const { prefix } = this.#location;
    const action = "list the bucket";
    const query: Record<string, string> = {
      "list-type": "2",
      prefix: prefix + start,
      delimiter: "/",
    };
    for (let page = 0; page < BUCKET_PAGES_MAX; page++) {
      const { xml } = await this.#call({ action, method: "GET", url: this.#url("", query) });
      if (xml?.name.startsWith("ListBucket") !== true) throw new BucketError(action, NOT_S3);
      for (const each of childElements(xml, "Contents")) {
        yield {
          name: childText(each, "Key").slice(prefix.length),
          bytes: Number(childText(each, "Size")),
        };
      }
      if (childText(xml, "IsTruncated") !== "true") return;
      query["continuation-token"] = childText(xml, "NextContinuationToken");
    }
    throw new BucketError(action, `the list has more than ${BUCKET_PAGES_MAX} pages`);
  }

  /** Streams an object. After a lost connection, it continues where it was. */
  async *read(name: string): AsyncGenerator<Buffer> {
    const request = { action: `read ${name}`, method: "GET", url: this.#url(name) } as const;
    let offset = 0;
    for (let failures = 0; ; failures++) {
      try {
        const headers = offset === 0 ? {} : { range: `bytes=${offset}-` };
        const response = await sendRequest(this.#context, { ...request, headers });
        // The status says nothing, because rclone sends a range with 200.
        const range = response.headers["content-range"] ?? "bytes 0-";
        const isRangeIgnored = !range.startsWith(`bytes ${offset}-`);
        for await (const chunk of response.chunks) {
          if (isRangeIgnored) throw new BucketError(request.action, "the download cannot resume");
          offset += chunk.length;
          failures = 0;
          yield chunk;
        }
        return;
      } catch (error) {
        await this.#waitToRetry(error, failures);
      }
    }
  }

  async put(name: string, body: Uint8Array): Promise<void> {
    await this.#call({ action: `write ${name}`, method: "PUT", url: this.#url(name), body });
  }

  async delete(name: string): Promise<void> {
    await this.#call({ action: `delete ${name}`, method: "DELETE", url: this.#url(name) }).catch(
      ignoreAbsent,
    );
  }

  /** Begins a multipart upload, and returns its id. */
  async createUpload(name: string): Promise<string> {
    const action = `upload ${name}`;
    const { xml } = await this.#call({
      action,
      method: "POST",
      url: this.#url(name, { uploads: "" }),
    });
    const uploadId = childText(xml, "UploadId");
    if (uploadId === "") throw new BucketError(action, NOT_S3);
    return uploadId;
  }

  /**
   * Sends all parts of an upload, and completes it. The caller must keep the content within
   * `BUCKET_PARTS_MAX` parts, and read the object back.
   */
  async upload(
    name: string,
    uploadId: string,
    content: Chunks,
    partBytes = BUCKET_PART_BYTES,
  ): Promise<void> {
    const action = `upload ${name}`;
    const parts: string[] = [];
    for await (const body of splitIntoParts(content, partBytes)) {
      const partNumber = String(parts.length + 1);
      const url = this.#url(name, { partNumber, uploadId });
      const { etag } = await this.#call({ action, method: "PUT", url, body });
      parts.push(
        `<Part><PartNumber>${partNumber}</PartNumber><ETag>${escapeXml(etag)}</ETag></Part>`,
      );
    }
    // If only the response gets lost, the retry finds no upload.
    await this.#call({
      action,
      method: "POST",
      url: this.#url(name, { uploadId }),
      headers: { "content-type": "application/xml" },
      body: Buffer.from(`<CompleteMultipartUpload>${parts.join("")}</CompleteMultipartUpload>`),
      stallMs: BUCKET_COMPLETE_STALL_MS,
    }).catch(ignoreAbsent);
  }

  /** Deletes the parts of an upload. It has its own deadline, so it works after a cancellation. */
  async abortUpload(name: string, uploadId: string): Promise<void> {
    const action = `abort the upload of ${name}`;
    const url = this.#url(name, { uploadId });
    await withDeadline(this.#context.clock, BUCKET_ABORT_MS, (signal) =>
      new Bucket({ ...this.#context, signal })
        .#call({ action, method: "DELETE", url })
        .catch((error: unknown) => {
          if (signal.aborted) throw new BucketError(action, "there was no response in time");
          ignoreAbsent(error);
        }),
    );
  }

  #url(name: string, query: Readonly<Record<string, string>> = {}): string {
    const { bucketUrl, prefix } = this.#location;
    const search = Object.entries(query)
      .map(([key, value]) => `${key}=${encodeURIComponent(value)}`)
      .join("&");
    return `${bucketUrl}${name && `/${prefix}${name}`}${search && `?${search}`}`;
  }

  async #call(request: BucketRequest) {
    for (let failures = 0; ; failures++) {
      try {
        const response = await sendRequest(this.#context, request);
        return { etag: response.headers.etag ?? "", xml: await readXml(request.action, response) };
      } catch (error) {
        await this.#waitToRetry(error, failures);
      }
    }
  }

  async #waitToRetry(error: unknown, earlierFailures: number): Promise<void> {
    const { clock, signal } = this.#context;
    if (!isTransient(error) || earlierFailures + 1 >= BUCKET_ATTEMPTS_MAX) throw error;
    await sleep(clock, backoffMs(earlierFailures, BUCKET_BACKOFF), signal);
    signal.throwIfAborted();
  }
}

/** All parts share one buffer. They have the same size, because Cloudflare R2 requires that. */
async function* splitIntoParts(content: Chunks, partBytes: number): AsyncGenerator<Uint8Array> {
  const part = Buffer.allocUnsafe(partBytes);
  let filled = 0;
  for await (let chunk of content) {
    while (chunk.length > 0) {
      if (filled === part.length) {
        yield part;
        filled = 0;
      }
      const fitting = chunk.subarray(0, part.length - filled);
      part.set(fitting, filled);
      filled += fitting.length;
      chunk = chunk.subarray(fitting.length);
    }
  }
  yield part.subarray(0, filled);
}
