import type { IncomingHttpHeaders } from "node:http";
import type { XmlElement } from "@rgrove/parse-xml";
import { withDeadline } from "@waggle/swarm-state/internal";
import { download } from "./download.ts";
import {
  BucketError,
  hasCode,
  ignoreAbsent,
  isFromStranger,
  isTransient,
  notS3,
} from "./errors.ts";
import {
  BUCKET_BRIEF_PATIENCE_MS,
  BUCKET_PAGES_MAX,
  BUCKET_PART_BYTES,
  BUCKET_PATIENCE_MS,
} from "./limits.ts";
import { parseLocation } from "./location.ts";
import { Patience } from "./patience.ts";
import {
  type BucketContext,
  type BucketRequest,
  type BucketResponse,
  readXml,
  sendRequest,
} from "./request.ts";
import { toPayload } from "./signing.ts";
import { childElements, childText, escapeXml } from "./xml.ts";

/** An attempt fails if no data moves for this time. */
const STALL_MS = 60_000;
/** Just below the time for the test of a bucket. SeaweedFS can take 13 s for its first write. */
const BRIEF_STALL_MS = 18_000;
/** A storage service may be silent while it joins the parts of an object at this speed. */
const JOINED_BYTES_PER_MS = 10_000;
const JOIN_MS_MAX = 1_800_000;
/** Time to abort an upload that has failed or was cancelled. */
const ABORT_MS = 10_000;

type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
type Query = Readonly<Record<string, string>>;
type Request = Omit<BucketRequest, "stallMs"> & { readonly stallMs?: number };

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
  #isImpatient = false;
  #seen = { response: false, success: false, version: false };

  /** @throws NodeError `invalid-argument` */
  constructor(context: BucketContext) {
    this.#context = context;
    this.#location = parseLocation(context.access);
  }

  /** Empty, or ends in a slash. */
  get prefix(): string {
    return this.#location.prefix;
  }

  /** Whether a response has named a version of an object. */
  get hasNamedVersion(): boolean {
    return this.#seen.version;
  }

  /** Returns the same bucket for requests that fail within seconds, even in an outage. */
  impatient(signal = this.#context.signal): Bucket {
    const bucket = new Bucket({ ...this.#context, signal, onRetry: undefined });
    bucket.#isImpatient = true;
    bucket.#seen = this.#seen;
    return bucket;
  }

  /** Waits out an outage of the whole bucket, but not a failure of these requests alone. */
  async tryOptional<T>(work: (bucket: Bucket) => Promise<T>): Promise<T> {
    try {
      return await work(this.impatient());
    } catch (error) {
      if (!isTransient(error) && !isFromStranger(error)) throw error;
    }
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
    return this.#ask({ action: `read the bucket's ${part} settings`, method: "GET", url }, root);
  }

  /** Streams an object. With its size, a cut is noticed even if the response states no length. */
  read(
    name: string,
    { versionId, bytes }: { versionId?: string | undefined; bytes?: number | undefined } = {},
  ): AsyncGenerator<Buffer> {
    const action = `read ${name}`;
    const url = this.#url(name, versionId === undefined ? {} : { versionId });
    return download({
      action,
      get: (headers) => this.#send({ action, method: "GET", url, headers, isDownload: true }),
      patience: this.#newPatience(),
      expectedBytes: bytes,
    });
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
    const result = await this.#ask({ action, method: "POST", url }, /^Initiate/);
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
      stallMs: this.#stallMs + Math.min(bytes / JOINED_BYTES_PER_MS, JOIN_MS_MAX),
    };
    await this.#repeat(async (earlierError) => {
      try {
        const { xml } = await this.#exchange(request);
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
    return this.#repeat(async (earlierError) => {
      const awaitsRefusal = hasCode(earlierError, "CutOff", "NoResponse");
      const { headers } = await this.#exchange({ action, method: "PUT", url, body, awaitsRefusal });
      if (headers.etag === undefined && headers["content-type"]?.startsWith("text/html") === true) {
        throw notS3(action);
      }
      return headers.etag ?? "";
    });
  }

  async #delete(action: string, url: string): Promise<void> {
    await this.#repeat(() => this.#exchange({ action, method: "DELETE", url })).catch(ignoreAbsent);
  }

  async *#pages(
    action: string,
    root: RegExp,
    { first, next }: { first: Query; next: (page: XmlElement) => Query },
  ): AsyncGenerator<XmlElement> {
    let position: Query = {};
    for (let count = 0; count < BUCKET_PAGES_MAX; count++) {
      const url = this.#url("", { ...first, delimiter: "/", ...position });
      const page = await this.#ask({ action, method: "GET", url }, root);
      yield page;
      if (childText(page, "IsTruncated") !== "true") return;
      position = Object.fromEntries(Object.entries(next(page)).filter(([, value]) => value !== ""));
    }
    const reason = `the list has more than ${BUCKET_PAGES_MAX} pages`;
    throw new BucketError(action, reason, { code: "TooLarge" });
  }

  /** Returns the root element of the response, whose name must match `root`. */
  #ask(request: Request, root: RegExp): Promise<XmlElement> {
    return this.#repeat(async () => {
      const { xml } = await this.#exchange(request);
      if (xml !== undefined && root.test(xml.name)) return xml;
      // A service that does not know a query may ignore it, and list the bucket.
      if (xml?.name.startsWith("ListBucket") !== true) throw notS3(request.action);
      throw new BucketError(request.action, "the service does not support this", {
        code: "NotImplemented",
      });
    });
  }

  async #repeat<T>(attempt: (earlierError: BucketError | undefined) => Promise<T>): Promise<T> {
    const patience = this.#newPatience();
    let earlierError: BucketError | undefined;
    for (;;) {
      try {
        const result = await attempt(earlierError);
        this.#seen.success = true;
        return result;
      } catch (error) {
        await patience.waitOrThrow(error);
        earlierError = error as BucketError;
      }
    }
  }

  #newPatience(): Patience {
    return new Patience(this.#context, (error) => {
      if (!isTransient(error) && !(this.#seen.success && isFromStranger(error))) return 0;
      return this.#isBrief ? BUCKET_BRIEF_PATIENCE_MS : BUCKET_PATIENCE_MS;
    });
  }

  get #isBrief(): boolean {
    return this.#isImpatient || (this.#context.doubtsEndpoint === true && !this.#seen.response);
  }

  get #stallMs(): number {
    return this.#isBrief ? BRIEF_STALL_MS : STALL_MS;
  }

  async #exchange(
    request: Request,
  ): Promise<{ headers: IncomingHttpHeaders; xml: XmlElement | undefined }> {
    const response = await this.#send(request);
    return { headers: response.headers, xml: await readXml(request.action, response) };
  }

  async #send(request: Request): Promise<BucketResponse> {
    try {
      const response = await sendRequest(this.#context, { stallMs: this.#stallMs, ...request });
      this.#seen.response = true;
      this.#seen.success ||= request.isDownload === true;
      this.#seen.version ||= (response.headers["x-amz-version-id"] ?? "null") !== "null";
      return response;
    } catch (error) {
      this.#seen.response ||= error instanceof BucketError && error.status > 0;
      throw error;
    }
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
