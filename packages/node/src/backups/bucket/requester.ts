import type { IncomingHttpHeaders } from "node:http";
import type { XmlElement } from "@rgrove/parse-xml";
import { download } from "./download.ts";
import { BucketError, isFromStranger, isTransient, notS3 } from "./errors.ts";
import { BUCKET_BRIEF_PATIENCE_MS, BUCKET_PATIENCE_MS } from "./limits.ts";
import { Patience } from "./patience.ts";
import {
  type BucketContext,
  type BucketRequest,
  type BucketResponse,
  readXml,
  sendRequest,
} from "./request.ts";

/** An attempt fails if no data moves for this time. */
const STALL_MS = 60_000;
/** Just below the time for the test of a bucket. SeaweedFS can take 13 s for its first write. */
const BRIEF_STALL_MS = 18_000;

export type Request = Omit<BucketRequest, "stallMs"> & {
  /** Further time for which the service may be silent. */
  readonly workMs?: number;
};

/** Sends requests to one endpoint, and decides which failures to wait out, and for how long. */
export class Requester {
  readonly #context: BucketContext;
  #isImpatient = false;
  #seen = { response: false, success: false, version: false };

  constructor(context: BucketContext) {
    this.#context = context;
  }

  /** Whether a response has named a version of an object. */
  get hasSeenVersion(): boolean {
    return this.#seen.version;
  }

  /** Returns a requester that gives up within seconds, and shares what this one has seen. */
  impatient(signal = this.#context.signal): Requester {
    const requester = new Requester({ ...this.#context, signal, onRetry: undefined });
    requester.#isImpatient = true;
    requester.#seen = this.#seen;
    return requester;
  }

  /** Calls `attempt` until it succeeds, or its error is not worth waiting out any longer. */
  async repeat<T>(attempt: (earlierError: BucketError | undefined) => Promise<T>): Promise<T> {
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

  /** Makes one attempt, and reads the whole response. */
  async exchange(
    request: Request,
  ): Promise<{ headers: IncomingHttpHeaders; xml: XmlElement | undefined }> {
    const response = await this.#send(request);
    return { headers: response.headers, xml: await readXml(request.action, response) };
  }

  /** Repeats a request until the response has a root element whose name matches `root`. */
  ask(request: Request, root: RegExp): Promise<XmlElement> {
    return this.repeat(async () => {
      const { xml } = await this.exchange(request);
      if (xml !== undefined && root.test(xml.name)) return xml;
      // A service that does not know a query may ignore it, and list the bucket.
      if (xml?.name.startsWith("ListBucket") !== true) throw notS3(request.action);
      const reason = "the service does not support this";
      throw new BucketError(request.action, reason, { code: "NotImplemented" });
    });
  }

  download(action: string, url: string, expectedBytes?: number): AsyncGenerator<Buffer> {
    return download({
      action,
      get: (headers) => this.#send({ action, method: "GET", url, headers, isDownload: true }),
      patience: this.#newPatience(),
      expectedBytes,
    });
  }

  get #isBrief(): boolean {
    return this.#isImpatient || (this.#context.doubtsEndpoint === true && !this.#seen.response);
  }

  #newPatience(): Patience {
    return new Patience(this.#context, (error) => {
      if (!isTransient(error) && !(this.#seen.success && isFromStranger(error))) return 0;
      return this.#isBrief ? BUCKET_BRIEF_PATIENCE_MS : BUCKET_PATIENCE_MS;
    });
  }

  async #send({ workMs = 0, ...request }: Request): Promise<BucketResponse> {
    const stallMs = (this.#isBrief ? BRIEF_STALL_MS : STALL_MS) + workMs;
    try {
      const response = await sendRequest(this.#context, { ...request, stallMs });
      this.#seen.response = true;
      this.#seen.success ||= request.isDownload === true;
      this.#seen.version ||= (response.headers["x-amz-version-id"] ?? "null") !== "null";
      return response;
    } catch (error) {
      this.#seen.response ||= error instanceof BucketError && error.status > 0;
      throw error;
    }
  }
}
