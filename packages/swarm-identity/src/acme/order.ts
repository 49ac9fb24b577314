import { createPrivateKey } from "node:crypto";
import { createCertificateRequest } from "../certificate-request.ts";
import { isIdentityError } from "../errors.ts";
import { certificateToPem, parseCertificates } from "../x509/certificate.ts";
import { fromPem } from "../x509/pem.ts";
import { fieldsOf, itemsOf, problemOf, requireUrl, retryAfterOf } from "./answers.ts";
import { AcmeError } from "./errors.ts";
import type { Reply, Session } from "./session.ts";

/** All that is needed to continue an order. */
export interface AcmeOrder {
  readonly url: string;
  readonly hosts: readonly string[];
  /** The P-256 key of the certificate, as PEM. */
  readonly key: string;
}

/** The chain as PEM, checked against the order's names and key; or how long the authority wants the client to wait. */
export type OrderProgress =
  | { readonly chain: string }
  | { readonly chain?: undefined; readonly retryAfterMs: number | undefined };

export async function advanceOrder(session: Session, order: AcmeOrder): Promise<OrderProgress> {
  let reply = await session.post(order.url);
  if (reply.fields["status"] === "ready") reply = await finalize(session, order, reply);
  const { status, certificate, error } = reply.fields;
  if (status === "valid") {
    const { body } = await session.post(requireUrl(certificate, "the certificate"));
    return { chain: checkedChain(body, order) };
  }
  if (status === "pending" || status === "invalid")
    for (const url of itemsOf(reply.fields["authorizations"]).slice(0, order.hosts.length))
      await authorize(session, requireUrl(url, "an authorization"), status === "pending");
  if (status === "invalid") throw failure(error, "the order has expired");
  if (status === "pending" || status === "ready" || status === "processing")
    return { retryAfterMs: retryAfterOf(reply.headers) };
  throw new AcmeError("unavailable", "the answer is not an order");
}

/** Starts the challenge if it has not started. Throws why it failed. */
async function authorize(session: Session, url: string, mayStart: boolean): Promise<void> {
  const { status, challenges } = (await session.post(url)).fields;
  if (status === "valid") return;
  const challenge = itemsOf(challenges)
    .map(fieldsOf)
    .find(({ type }) => type === "http-01");
  if (status !== "pending") throw failure(challenge?.["error"], "the authorization has expired");
  if (challenge === undefined) throw failure(undefined, "the challenge http-01 is not offered");
  if (mayStart && challenge["status"] === "pending")
    await session.post(requireUrl(challenge["url"], "the challenge"), {});
}

async function finalize(session: Session, { hosts, key }: AcmeOrder, ready: Reply): Promise<Reply> {
  const { request } = createCertificateRequest(key, undefined, hosts);
  const csr = fromPem("CERTIFICATE REQUEST", request)[0]?.toString("base64url");
  try {
    return await session.post(requireUrl(ready.fields["finalize"], "finalize"), { csr });
  } catch (error) {
    // Another process was faster, with the same key.
    if (error instanceof AcmeError && error.type === "orderNotReady") return ready;
    throw error;
  }
}

function checkedChain(text: string, { hosts, key }: AcmeOrder): string {
  const wrong = (reason: string): AcmeError =>
    new AcmeError("order-failed", `the certificate ${reason}`);
  try {
    const chain = parseCertificates(text);
    const [first] = chain;
    if (first?.x509.checkPrivateKey(createPrivateKey(key)) !== true)
      throw wrong("is for another key");
    const missing = hosts.find(
      (host) => first.x509.checkHost(host, { subject: "never" }) === undefined,
    );
    if (missing !== undefined) throw wrong(`is not for ${missing}`);
    if (first.notAfterMs <= first.notBeforeMs) throw wrong("ends before it begins");
    if (chain.slice(1).some((issuer, at) => chain[at]?.x509.verify(issuer.key) !== true))
      throw wrong("has a chain whose signatures do not match");
    return chain.map(certificateToPem).join("");
  } catch (error) {
    throw isIdentityError(error) ? new AcmeError("unavailable", error.message) : error;
  }
}

function failure(problem: unknown, otherwise: string): AcmeError {
  const { type, detail } = problemOf(problem);
  return new AcmeError("order-failed", detail || otherwise, { type });
}
