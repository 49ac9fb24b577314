import type { XmlElement } from "@rgrove/parse-xml";
import { withDeadline } from "@waggle/swarm-state/internal";
import {
  BucketError,
  hasCode,
  ignoreAbsent,
  isFromStranger,
  isTransient,
  notS3,
} from "./errors.ts";
import { BUCKET_PAGES_MAX, BUCKET_PART_BYTES } from "./limits.ts";
import { parseLocation } from "./location.ts";
import type { BucketContext } from "./request.ts";
import { type Request, Requester } from "./requester.ts";
import { toPayload } from "./signing.ts";
import { childElements, childText, escapeXml } from "./xml.ts";

/** A storage service may be silent while it joins the parts of an object at this speed. */
const JOINED_BYTES_PER_MS = 10_000;
const JOIN_MS_MAX = 1_800_000;
/** Time to abort an upload that has failed or was cancelled. */
const ABORT_MS = 10_000;

type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
type Query = Readonly<Record<string, string>>;

/** One version of an object. None is the latest if the object was deleted. */
export interface ObjectVersion {
  readonly name: string;
  readonly versionId: string;
  readonly bytes: number;
  readonly atMs: number;
  readonly isLatest: boolean;
}

/**
 * The objects under one prefix of a bucket. Transfers wait out an outage, and continue where they
 * were. All methods throw a BucketError.
 */
export class Bucket {
  readonly #context: BucketContext;
  readonly #location: ReturnType<typeof parseLocation>;
  #requester: Requester;

  /** @throws NodeError `invalid-argument` */
  constructor(context: BucketContext) {
    this.#context = context;
    this.#location = parseLocation(context.access);
    this.#requester = new Requester(context);
  }

  /** Empty, or ends in a slash. */
  get prefix(): string {
    return this.#location.prefix;
  }

  /** Whether a response has named a version of an object. */
  get hasNamedVersion(): boolean {
    return this.#requester.hasSeenVersion;
  }

  /** Returns the same bucket for requests that fail within seconds, even in an outage. */
  impatient(signal?: AbortSignal): Bucket {
    const bucket = new Bucket(this.#context);
    bucket.#requester = this.#requester.impatient(signal);
    return bucket;
  }

  /** Waits out an outage of the whole bucket, but not a failure of these requests alone. */
  async tryOptional<T>(work: (bucket: Bucket) => Promise<T>): Promise<T> {
    try {
      return await work(this.impatient());
    } catch (error) {
      if (!isTransient(error) && !isFromStranger(error)) throw error;
    }
    // Any small request that is known to work will do.
    await this.list("-").next();
    return work(this.impatient());
  }

  /** Lists the objects whose names begin with `start`, without those in subfolders. */
  async *list(start = ""): AsyncGenerator<{ name: string; bytes: number }> {
    const pages = this.#pages("list the bucket", /^ListBucket/, {
      first: { "list-type": "2", prefix: this.prefix + start },
      next: (page) => ({ "continuation-token": childText(page, "NextContinuationToken") }),
    });
    for await (const page of pages) {
      for (const each of childElements(page, "Contents")) {
        yield { name: this.#nameOf(each), bytes: Number(childText(each, "Size")) };
      }
    }
  }

  /** Like `list`, but with all versions, and the deleted objects. */
  async *listVersions(start = ""): AsyncGenerator<ObjectVersion> {
    const pages = this.#pages("list the versions of objects", /^List\w*Versions/, {
      first: { versions: "", prefix: this.prefix + start },
      next: (page) => ({
        "key-marker": childText(page, "NextKeyMarker"),
        "version-id-marker": childText(page, "NextVersionIdMarker"),
      }),
    });
    for await (const page of pages) {
      for (const each of childElements(page, "Version")) {
        yield {
          name: this.#nameOf(each),
          versionId: childText(each, "VersionId"),
          bytes: Number(childText(each, "Size")),
          atMs: Date.parse(childText(each, "LastModified")),
          isLatest: childText(each, "IsLatest") === "true",
        };
      }
    }
  }

  /** Reads one part of the bucket's configuration, whose root element matches `root`. */
  readConfiguration(part: string, root: RegExp): Promise<XmlElement> {
    const url = this.#url("", { [part]: "" });
    return this.#requester.ask(
      { action: `read the bucket's ${part} settings`, method: "GET", url },
      root,
    );
  }

  /** Streams an object. With its size, a cut is noticed even if the response states no length. */
  read(
    name: string,
    { versionId, bytes }: { versionId?: string | undefined; bytes?: number | undefined } = {},
  ): AsyncGenerator<Buffer> {
    const url = this.#url(name, versionId === undefined ? {} : { versionId });
    return this.#requester.download(`read ${name}`, url, bytes);
  }

  async put(name: string, body: Uint8Array): Promise<void> {
    await this.#write(`write ${name}`, this.#url(name), body);
  }

  /** It does not wait out an outage. */
  async delete(name: string): Promise<void> {
    await this.impatient().#delete(`delete ${name}`, this.#url(name));
  }

  /** Begins a multipart upload, and returns its id. */
  async createUpload(name: string): Promise<string> {
    const action = `upload ${name}`;
    const url = this.#url(name, { uploads: "" });
    const result = await this.#requester.ask({ action, method: "POST", url }, /^Initiate/);
    const uploadId = childText(result, "UploadId");
    if (uploadId === "") throw notS3(action);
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
    const parts: string[] = [];
    let bytes = 0;
    for await (const body of splitIntoParts(content, partBytes)) {
      const partNumber = String(parts.length + 1);
      const url = this.#url(name, { partNumber, uploadId });
      const etag = await this.#write(`upload ${name}`, url, body);
      parts.push(
        `<Part><PartNumber>${partNumber}</PartNumber><ETag>${escapeXml(etag)}</ETag></Part>`,
      );
      bytes += body.length;
    }
    await this.#complete({ name, uploadId, bytes }, parts.join(""));
  }

  /** Deletes the parts of an upload. It has its own deadline, so it works after a cancellation. */
  async abortUpload(name: string, uploadId: string): Promise<void> {
    const action = `abort the upload of ${name}`;
    await withDeadline(this.#context.clock, ABORT_MS, (signal) =>
      this.impatient(signal)
        .#delete(action, this.#url(name, { uploadId }))
        .catch((error: unknown) => {
          throw signal.aborted ? new BucketError(action, "there was no response in time") : error;
        }),
    );
  }

  async #complete(
    { name, uploadId, bytes }: { name: string; uploadId: string; bytes: number },
    parts: string,
  ): Promise<void> {
    const action = `upload ${name}`;
    const document = `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`;
    const request: Request = {
      action,
      method: "POST",
      url: this.#url(name, { uploadId }),
      headers: { "content-type": "application/xml" },
      body: await toPayload(Buffer.from(document)),
      workMs: Math.min(bytes / JOINED_BYTES_PER_MS, JOIN_MS_MAX),
    };
    await this.#requester.repeat(async (earlierError) => {
      try {
        const { xml } = await this.#requester.exchange(request);
        if (xml?.name.startsWith("Complete") !== true) throw notS3(action);
      } catch (error) {
        if (isTransient(error) || !(error instanceof BucketError)) throw error;
        // If only a response was lost, the upload is gone, and the object is there or on its way.
        if (earlierError === undefined && !hasCode(error, "NotS3", "NoSuchUpload")) throw error;
        for await (const each of this.impatient().list(name)) {
          if (each.name === name && each.bytes === bytes) return;
        }
        throw hasCode(error, "NoSuchUpload") ? (earlierError ?? error) : error;
      }
    });
  }

  /** Returns the ETag. */
  async #write(action: string, url: string, bytes: Uint8Array): Promise<string> {
    const body = await toPayload(bytes);
    return this.#requester.repeat(async (earlierError) => {
      const awaitsRefusal = hasCode(earlierError, "CutOff", "NoResponse");
      const request: Request = { action, method: "PUT", url, body, awaitsRefusal };
      const { headers } = await this.#requester.exchange(request);
      if (headers.etag === undefined && headers["content-type"]?.startsWith("text/html") === true) {
        throw notS3(action);
      }
      return headers.etag ?? "";
    });
  }

  async #delete(action: string, url: string): Promise<void> {
    const attempt = () => this.#requester.exchange({ action, method: "DELETE", url });
    await this.#requester.repeat(attempt).catch(ignoreAbsent);
  }

  async *#pages(
    action: string,
    root: RegExp,
    { first, next }: { first: Query; next: (page: XmlElement) => Query },
  ): AsyncGenerator<XmlElement> {
    let position: Query = {};
    for (let count = 0; count < BUCKET_PAGES_MAX; count++) {
      const url = this.#url("", { ...first, delimiter: "/", ...position });
      const page = await this.#requester.ask({ action, method: "GET", url }, root);
      yield page;
      if (childText(page, "IsTruncated") !== "true") return;
      position = Object.fromEntries(Object.entries(next(page)).filter(([, value]) => value !== ""));
    }
    const reason = `the list has more than ${BUCKET_PAGES_MAX} pages`;
    throw new BucketError(action, reason, { code: "TooLarge" });
  }

  #nameOf(entry: XmlElement): string {
    return childText(entry, "Key").slice(this.prefix.length);
  }

  #url(name: string, query: Query = {}): string {
    const { bucketUrl, prefix } = this.#location;
    const search = Object.entries(query)
      .map(([key, value]) => `${key}=${encodeURIComponent(value)}`)
      .join("&");
    return `${bucketUrl}${name && `/${prefix}${name}`}${search && `?${search}`}`;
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
