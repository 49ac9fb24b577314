import { createPrivateKey } from "node:crypto";
import { createCertificateRequest } from "../certificate-request.ts";
import { isIdentityError } from "../errors.ts";
import { certificateToPem, parseCertificates } from "../x509/certificate.ts";
import { fromPem } from "../x509/pem.ts";
import {
  type Fields,
  fieldsOf,
  itemsOf,
  problemOf,
  requireUrl,
  retryAfterOf,
} from "./responses.ts";
import { AcmeError } from "./errors.ts";
import type { Reply, AcmeSession } from "./session.ts";

/** All that is needed to continue an order. */
export interface AcmeOrder {
  readonly url: string;
  readonly hosts: readonly string[];
  /** The P-256 key of the certificate, as PEM. */
  readonly key: string;
  /**
   * Set it after minutes of polling. A challenge that is still `pending` after its start is then
   * given up, and the order fails. Otherwise Let's Encrypt would answer each new order with this
   * one, for up to a week. Default: false.
   */
  readonly isOverdue?: boolean | undefined;
}

/**
 * The chain as PEM, checked against the order's names and key; or how long the authority wants the
 * client to wait.
 */
export type OrderProgress =
  | { readonly chain: string }
  | { readonly chain?: undefined; readonly retryAfterMs: number | undefined };

export async function advanceOrder(session: AcmeSession, order: AcmeOrder): Promise<OrderProgress> {
  let reply = await session.post(order.url);
  if (reply.fields["status"] === "ready") reply = await finalize(session, order, reply);
  const { status, certificate, error } = reply.fields;
  if (status === "valid") {
    return { chain: checkedChain(await download(session, certificate), order) };
  }
  if (status === "pending" || status === "invalid") {
    for (const item of itemsOf(reply.fields["authorizations"]).slice(0, order.hosts.length)) {
      const url = requireUrl(item, "an authorization");
      const challenge = await pendingChallenge(session, url);
      if (challenge !== undefined && status === "pending") {
        await authorize(session, url, requireUrl(challenge["url"], "the challenge"), order);
      }
    }
  }
  if (status === "invalid") throw failure(error, "the order has expired");
  if (status === "pending" || status === "ready" || status === "processing") {
    return { retryAfterMs: retryAfterOf(reply.headers) };
  }
  throw new AcmeError("unavailable", "the answer is not an order");
}

/**
 * Fetches the challenge of a `pending` authorization. Throws the reason if the authorization has
 * failed.
 */
async function pendingChallenge(session: AcmeSession, url: string): Promise<Fields | undefined> {
  const { status, challenges } = (await session.post(url)).fields;
  if (status === "valid") return undefined;
  const challenge = itemsOf(challenges)
    .map(fieldsOf)
    .find(({ type }) => type === "http-01");
  if (status !== "pending") throw failure(challenge?.["error"], "the authorization has expired");
  if (challenge === undefined) throw failure(undefined, "the challenge http-01 is not offered");
  return challenge["status"] === "pending" ? challenge : undefined;
}

/**
 * Starts the challenge once. At Let's Encrypt it stays `pending` during the validation, so only the
 * cache knows of the start.
 */
async function authorize(
  session: AcmeSession,
  url: string,
  challengeUrl: string,
  { isOverdue }: AcmeOrder,
): Promise<void> {
  if (session.cache.hasStarted(challengeUrl)) {
    if (isOverdue !== true) return;
    await session.post(url, { status: "deactivated" });
    throw failure(undefined, "the authority has not finished the validation in time");
  }
  await session.post(challengeUrl, {}).catch(async (error: unknown) => {
    if (!(error instanceof AcmeError) || error.code !== "refused") throw error;
    // Another process has started the challenge. The validation is under way (409), or has just
    // ended.
    if (error.status !== 409 && (await pendingChallenge(session, url)) !== undefined) throw error;
  });
  session.cache.putStarted(challengeUrl);
}

/**
 * Finalizes once. Let's Encrypt may still show the order as `ready` afterwards, and a second
 * request would fail it.
 */
async function finalize(
  session: AcmeSession,
  { hosts, key }: AcmeOrder,
  ready: Reply,
): Promise<Reply> {
  const url = requireUrl(ready.fields["finalize"], "finalize");
  if (session.cache.hasStarted(url)) return ready;
  const { request } = createCertificateRequest(key, undefined, hosts);
  const csr = fromPem("CERTIFICATE REQUEST", request)[0]?.toString("base64url");
  try {
    const reply = await session.post(url, { csr });
    session.cache.putStarted(url);
    return reply;
  } catch (error) {
    // Another process was faster, with the same key.
    if (error instanceof AcmeError && error.type === "orderNotReady") return ready;
    throw error;
  }
}

async function download(session: AcmeSession, url: unknown): Promise<string> {
  try {
    return (await session.post(requireUrl(url, "the certificate"))).body;
  } catch (error) {
    // The certificate exists, but a replica of the authority's database may lack it. A new order
    // would get a second one.
    const isMissing = error instanceof AcmeError && error.status === 404;
    throw isMissing ? new AcmeError("unavailable", error.message) : error;
  }
}

function checkedChain(text: string, { hosts, key }: AcmeOrder): string {
  const wrong = (reason: string): AcmeError =>
    new AcmeError("order-failed", `the certificate ${reason}`);
  try {
    const chain = parseCertificates(text);
    const [first] = chain;
    if (first?.x509.checkPrivateKey(createPrivateKey(key)) !== true) {
      throw wrong("is for another key");
    }
    const missing = hosts.find(
      (host) => first.x509.checkHost(host, { subject: "never" }) === undefined,
    );
    if (missing !== undefined) throw wrong(`is not for ${missing}`);
    if (first.notAfterMs <= first.notBeforeMs) throw wrong("ends before it begins");
    if (chain.slice(1).some((issuer, at) => chain[at]?.x509.verify(issuer.key) !== true)) {
      throw wrong("has a chain whose signatures do not match");
    }
    return chain.map(certificateToPem).join("");
  } catch (error) {
    throw isIdentityError(error) ? new AcmeError("unavailable", error.message) : error;
  }
}

function failure(problem: unknown, otherwise: string): AcmeError {
  const { type, detail } = problemOf(problem);
  return new AcmeError("order-failed", detail || otherwise, { type });
}
