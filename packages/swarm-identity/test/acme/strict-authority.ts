import type { AcmeResponse, AcmeHttp, AcmeRequest } from "../../src/acme/index.ts";
import { systemEntropy } from "../../src/entropy.ts";
import { createHostAuthority } from "../../src/index.ts";
import { openAuthority } from "../../src/x509/authority.ts";
import { signCertificate } from "../../src/x509/certificate.ts";
import { readElements, readSingleElement, sequence, Tag } from "../../src/x509/der.ts";
import { serverExtensions } from "../../src/x509/extensions.ts";

export const BASE = "https://authority.test";

interface Authorization {
  status: "pending" | "valid" | "invalid" | "deactivated";
  hasBegun?: boolean;
}

interface Order {
  readonly host: string;
  readonly authorization: Authorization;
  readonly replaces: string | undefined;
  /** The public key of the certificate, once the order is finalized. */
  publicKey?: Buffer;
  chain?: string;
  error?: object;
  isExpired?: boolean;
}

interface Payload {
  readonly identifiers?: readonly { readonly value: string }[];
  readonly replaces?: string;
  readonly status?: string;
  readonly csr?: string;
}

export function problem(type: string, detail: string): object {
  return { type: `urn:ietf:params:acme:error:${type}`, detail };
}

export function answer(status: number, body: unknown, headers = {}): AcmeResponse {
  return { status, headers, body: typeof body === "string" ? body : JSON.stringify(body) };
}

/**
 * An authority that behaves as Boulder, the server of Let's Encrypt, where Pebble differs. It
 * checks nonces, but no signature. A test completes validations and finalizations manually.
 */
export class StrictAuthority {
  readonly orders: Order[] = [];
  readonly nonces = new Set<string>();
  /** The first segment of each request's path. */
  readonly requests: string[] = [];
  /** Runs before each request, and may answer it. */
  before: (kind: string, request: AcmeRequest) => AcmeResponse | undefined = () => undefined;
  /** Whether reads come from a replica of the database that lacks the finalizations. */
  lags = false;
  readonly #root = createHostAuthority("Strict root");

  readonly http: AcmeHttp = (request) => {
    const [, kind = "", id] = new URL(request.url).pathname.split("/");
    const nonce = `nonce-${this.requests.push(kind)}`;
    const result = this.before(kind, request) ?? this.#answer(kind, Number(id), request);
    if (request.method === "GET" || result.status === 503) return Promise.resolve(result);
    this.nonces.add(nonce);
    return Promise.resolve({ ...result, headers: { ...result.headers, "replay-nonce": nonce } });
  };

  count(kind: string): number {
    return this.requests.filter((each) => each === kind).length;
  }

  endValidations(status: "valid" | "invalid"): void {
    for (const { authorization } of this.orders) {
      if (authorization.hasBegun === true && authorization.status === "pending") {
        authorization.status = status;
      }
    }
  }

  /** The certificates have no subject, as for a name of more than 64 characters. */
  endFinalizations(): void {
    const signer = openAuthority(this.#root);
    for (const order of this.orders) {
      const { publicKey, host } = order;
      if (publicKey === undefined) continue;
      const times = { notBeforeMs: Date.UTC(2027, 0), notAfterMs: Date.UTC(2027, 3) };
      const draft = {
        ...times,
        subject: sequence(),
        publicKey,
        extensions: serverExtensions([host]),
      };
      order.chain ??= `${signCertificate(draft, signer, systemEntropy)}\n${this.#root.certificate}`;
    }
  }

  #answer(kind: string, id: number, { body }: AcmeRequest): AcmeResponse {
    const urls = {
      newNonce: `${BASE}/nonce`,
      newOrder: `${BASE}/new`,
      renewalInfo: `${BASE}/info`,
    };
    if (body === undefined) return answer(200, kind === "directory" ? urls : "");
    const jws = JSON.parse(body) as { protected: string; payload: string };
    const decode = (text: string): unknown =>
      JSON.parse(Buffer.from(text, "base64url").toString() || "{}");
    if (!this.nonces.delete((decode(jws.protected) as { nonce: string }).nonce)) {
      return answer(400, problem("badNonce", "unknown nonce"));
    }
    const payload = decode(jws.payload) as Payload;
    if (kind === "new") return this.#create(payload);
    const order = this.orders[id];
    if (order === undefined || order.isExpired === true) {
      return answer(404, problem("malformed", "no such order"));
    }
    if (kind === "authorization") return this.#authorization(order, payload);
    if (kind === "challenge") return start(order.authorization);
    if (kind === "finalize") return this.#finalize(order, payload);
    return kind === "chain" ? answer(200, order.chain) : this.#show(order);
  }

  #create({ identifiers, replaces }: Payload): AcmeResponse {
    const host = identifiers![0]!.value;
    const alive = this.orders.filter((each) => each.host === host && each.isExpired !== true);
    const isReplaced = (each: Order): boolean =>
      each.replaces === replaces && statusOf(each) !== "invalid";
    if (replaces !== undefined && alive.some(isReplaced)) {
      return answer(409, problem("alreadyReplaced", "another order replaces it"));
    }
    const open = alive.find((each) => ["pending", "ready"].includes(statusOf(each)));
    const valid = alive.find((each) => each.authorization.status === "valid")?.authorization;
    const order = open ?? { host, replaces, authorization: valid ?? { status: "pending" } };
    if (open === undefined) this.orders.push(order);
    return answer(201, {}, { location: `${BASE}/order/${this.orders.indexOf(order)}` });
  }

  #authorization(order: Order, payload: Payload): AcmeResponse {
    if (payload.status === "deactivated") order.authorization.status = "deactivated";
    const { status } = order.authorization;
    const error = status === "invalid" ? problem("connection", "port 80 is closed") : undefined;
    const url = `${BASE}/challenge/${this.orders.indexOf(order)}`;
    const challenges = [{ type: "dns-01" }, { type: "http-01", url, status, error }];
    return answer(200, { status, challenges });
  }

  #finalize(order: Order, { csr = "" }: Payload): AcmeResponse {
    if (order.publicKey !== undefined && this.lags) {
      order.error = problem("serverInternal", "finalized twice");
    }
    if (statusOf(order) !== "ready") return answer(403, problem("orderNotReady", "not ready"));
    const [content] = readSingleElement(Buffer.from(csr, "base64url"), Tag.sequence);
    const [, subject, key] = readElements(content!.body);
    if (subject!.body.length > 64) return answer(400, problem("badCSR", "the CN is too long"));
    order.publicKey = key!.raw;
    return this.#show(order);
  }

  #show(order: Order): AcmeResponse {
    const id = this.orders.indexOf(order);
    const status = this.lags && statusOf(order) === "processing" ? "ready" : statusOf(order);
    const fields = {
      status,
      error: order.error,
      authorizations: [`${BASE}/authorization/${id}`],
      finalize: `${BASE}/finalize/${id}`,
      certificate: order.chain && `${BASE}/chain/${id}`,
    };
    return answer(200, fields, status === "processing" ? { "retry-after": "3" } : {});
  }
}

function start(authorization: Authorization): AcmeResponse {
  if (authorization.status === "valid") return answer(200, {});
  if (authorization.status !== "pending") return answer(400, problem("malformed", "not pending"));
  if (authorization.hasBegun === true) return answer(409, problem("conflict", "under way"));
  authorization.hasBegun = true;
  return answer(200, { status: "pending" });
}

function statusOf({ authorization: { status }, error, publicKey, chain }: Order): string {
  if (error !== undefined || status === "invalid" || status === "deactivated") return "invalid";
  if (status === "pending") return "pending";
  if (chain !== undefined) return "valid";
  return publicKey === undefined ? "ready" : "processing";
}
