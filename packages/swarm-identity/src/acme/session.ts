import type { KeyObject } from "node:crypto";
import { ACME_ANSWER_BYTES_MAX, ACME_NONCE_ATTEMPTS_MAX } from "../limits.ts";
import { type Fields, parseFields, problemOf, requireUrl, retryAfterOf } from "./responses.ts";
import { type AcmeCache, Cache } from "./cache.ts";
import { AcmeError } from "./errors.ts";
import { jwkOf, openAccountKey, signRequest } from "./jws.ts";

/** A request to the ACME server. Its URL begins with `https:`. */
export interface AcmeRequest {
  readonly method: "GET" | "HEAD" | "POST";
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  readonly signal: AbortSignal;
}

/** A response from the ACME server. */
export interface AcmeResponse {
  readonly status: number;
  /** The response headers, with lower-case names. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly body: string;
}

/**
 * Sends one request, and follows no redirect. Rejects when the signal is aborted, and beyond
 * `ACME_ANSWER_BYTES_MAX`.
 */
export type AcmeHttp = (request: AcmeRequest) => Promise<AcmeResponse>;

/** Options of {@link createAcmeClient}. */
export interface AcmeOptions {
  readonly directoryUrl: string;
  /** The account's P-256 key as PEM. */
  readonly key: string;
  /** The result of an earlier `register`. Default: call `register` before any order. */
  readonly accountUrl?: string | undefined;
  readonly http: AcmeHttp;
  /** Aborts all calls of this client. The signal should have a timeout. */
  readonly signal: AbortSignal;
  /**
   * From `createAcmeCache`. Give the same one to all clients of an account. Default: a cache of
   * this client alone.
   */
  readonly cache?: AcmeCache | undefined;
}

/** A successful response. */
export interface Reply extends AcmeResponse {
  readonly fields: Fields;
}

/** Signed requests of one account, with their nonces. */
export class AcmeSession {
  readonly key: KeyObject;
  readonly cache: Cache;
  accountUrl: string | undefined;
  readonly #options: AcmeOptions;

  constructor(options: AcmeOptions) {
    this.key = openAccountKey(options.key);
    this.cache = options.cache instanceof Cache ? options.cache : new Cache();
    this.accountUrl = options.accountUrl;
    this.#options = options;
  }

  async directory(): Promise<Fields> {
    const known = this.cache.directory();
    if (known !== undefined) return known;
    const { fields } = await this.get(requireUrl(this.#options.directoryUrl, "the directory"));
    if (fields["newOrder"] === undefined) {
      throw new AcmeError("unavailable", "the answer is not an ACME directory");
    }
    this.cache.putDirectory(fields);
    return fields;
  }

  async resolveEndpoint(name: "newNonce" | "newAccount" | "newOrder"): Promise<string> {
    return requireUrl((await this.directory())[name], name);
  }

  get(url: string): Promise<Reply> {
    return this.#send("GET", url);
  }

  /** Sends a signed request. Without a payload, it is a POST-as-GET request. */
  async post(url: string, payload?: object): Promise<Reply> {
    const { key, accountUrl } = this;
    const signer = accountUrl === undefined ? { jwk: jwkOf(key) } : { kid: accountUrl };
    for (let attempt = 1; ; attempt++) {
      const header = { ...signer, nonce: this.cache.takeNonce() ?? (await this.#newNonce()), url };
      try {
        return await this.#send("POST", url, JSON.stringify(signRequest(key, header, payload)));
      } catch (error) {
        const isBadNonce = error instanceof AcmeError && error.type === "badNonce";
        if (!isBadNonce || attempt === ACME_NONCE_ATTEMPTS_MAX) throw error;
      }
    }
  }

  async #newNonce(): Promise<string | undefined> {
    const { headers } = await this.#send("HEAD", await this.resolveEndpoint("newNonce"));
    return headers["replay-nonce"];
  }

  async #send(method: AcmeRequest["method"], url: string, body?: string): Promise<Reply> {
    const { http, signal } = this.#options;
    const headers = {
      "user-agent": `waggle-acme Node.js/${process.versions.node}`,
      ...(body !== undefined && { "content-type": "application/jose+json" }),
    };
    const response = await http({ method, url, headers, body, signal }).catch((error: unknown) => {
      const reason = error instanceof Error ? error.message : String(error);
      throw new AcmeError("unavailable", signal.aborted ? "no answer in time" : reason);
    });
    if (response.body.length > ACME_ANSWER_BYTES_MAX) {
      throw new AcmeError("unavailable", "the answer is too long");
    }
    const nonce = response.headers["replay-nonce"];
    if (nonce !== undefined && method !== "HEAD") this.cache.putNonce(nonce);
    const reply = { ...response, fields: parseFields(response.body) };
    if (response.status >= 200 && response.status < 300) return reply;
    throw errorOf(reply);
  }
}

function errorOf({ status, headers, fields }: Reply): AcmeError {
  const { type, detail } = problemOf(fields);
  const details = { type, status, retryAfterMs: retryAfterOf(headers) };
  const message = detail || `the answer has the HTTP status ${status}`;
  // With status 503, the server is busy. That is no limit of the account or the name.
  if ((type === "rateLimited" && status !== 503) || status === 429) {
    return new AcmeError("rate-limited", message, details);
  }
  // An error without an ACME problem type may come from an intermediate proxy, and says nothing
  // about the order.
  const isRefusal = status < 500 && (status === 404 || (type !== "" && type !== "badNonce"));
  return new AcmeError(isRefusal ? "refused" : "unavailable", message, details);
}
