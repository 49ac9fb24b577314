import { parseLeaf } from "../x509/certificate.ts";
import { fieldsOf, isUrl, requireUrl, retryAfterOf } from "./responses.ts";
import { AcmeError } from "./errors.ts";
import { bindAccount } from "./jws.ts";
import { type AcmeOrder, advanceOrder, type OrderProgress } from "./order.ts";
import { type AcmeOptions, AcmeSession } from "./session.ts";

export type { AcmeOrder, OrderProgress };

/** The details for registering a new ACME account. */
export interface Registration {
  readonly email?: string | undefined;
  /**
   * External account binding, for CAs that serve only their customers. `hmacKey` is in base64url.
   */
  readonly externalAccount?: { readonly keyId: string; readonly hmacKey: string } | undefined;
}

/** The period in which the CA wants a certificate to be renewed, in milliseconds since 1970. */
export interface RenewalWindow {
  readonly startMs: number;
  readonly endMs: number;
  /** How long to wait before querying again. */
  readonly retryAfterMs: number | undefined;
}

/**
 * An ACME client for one account. Make one call at a time. Each rejects with an {@link AcmeError}.
 */
export interface AcmeClient {
  /** Reads the directory. It needs no account. */
  terms(): Promise<{
    readonly termsUrl: string | undefined;
    readonly needsExternalAccount: boolean;
  }>;
  /**
   * Accepts the terms, and creates the account of the key or updates its email address. Resolves to
   * the account's URL.
   */
  register(registration?: Registration): Promise<string>;
  /**
   * Creates an order, and resolves to its URL. Store the URL with the key before you continue.
   *
   * @param replaces the current certificate from this CA as PEM, which exempts the order from some
   *   rate limits
   */
  createOrder(hosts: readonly string[], replaces?: string): Promise<string>;
  /**
   * Performs the order's next step. Call it again until it returns the chain. Repeating a call is
   * safe.
   */
  advanceOrder(order: AcmeOrder): Promise<OrderProgress>;
  /**
   * Fetches the suggested renewal window, or `undefined` if the CA offers no renewal information.
   */
  renewalWindow(chain: string): Promise<RenewalWindow | undefined>;
}

/**
 * Creates a client. It contacts the authority only when a method is called.
 * @throws IdentityError `invalid-option` for a wrong key.
 */
export function createAcmeClient(options: AcmeOptions): AcmeClient {
  const session = new AcmeSession(options);
  return {
    terms: async () => {
      const meta = fieldsOf((await session.directory())["meta"]);
      const terms = meta["termsOfService"];
      return {
        termsUrl: isUrl(terms) ? terms : undefined,
        needsExternalAccount: meta["externalAccountRequired"] === true,
      };
    },
    register: (registration = {}) => register(session, registration),
    createOrder: (hosts, replaces) => createOrder(session, hosts, replaces),
    advanceOrder: (order) => advanceOrder(session, order),
    renewalWindow: (chain) => renewalWindow(session, chain),
  };
}

async function register(
  session: AcmeSession,
  { email, externalAccount }: Registration,
): Promise<string> {
  const url = await session.resolveEndpoint("newAccount");
  const contact = email === undefined ? [] : [`mailto:${email}`];
  session.accountUrl = undefined;
  const { status, headers } = await session.post(url, {
    termsOfServiceAgreed: true,
    contact,
    externalAccountBinding: externalAccount && bindAccount(session.key, url, externalAccount),
  });
  const accountUrl = requireUrl(headers["location"], "the account");
  session.accountUrl = accountUrl;
  // For an account that exists, the authority has ignored the request's fields.
  if (status === 200) await session.post(accountUrl, { contact });
  return accountUrl;
}

async function createOrder(
  session: AcmeSession,
  hosts: readonly string[],
  currentChain?: string,
): Promise<string> {
  const url = await session.resolveEndpoint("newOrder");
  const identifiers = hosts.map((value) => ({ type: "dns", value }));
  const hasInfo = (await session.directory())["renewalInfo"] !== undefined;
  const replaces = hasInfo && currentChain !== undefined ? renewalId(currentChain) : undefined;
  const { headers } = await session.post(url, { identifiers, replaces }).catch((error: unknown) => {
    // The certificate may be one of another account, or an order whose URL was lost may replace it
    // already. Let's Encrypt then answers the plain request with that order, which still has
    // `replaces`.
    if (replaces === undefined || !(error instanceof AcmeError) || error.code !== "refused") {
      throw error;
    }
    return session.post(url, { identifiers });
  });
  return requireUrl(headers["location"], "the order");
}

async function renewalWindow(
  session: AcmeSession,
  chain: string,
): Promise<RenewalWindow | undefined> {
  const { renewalInfo } = await session.directory();
  const id = renewalId(chain);
  if (renewalInfo === undefined || id === undefined) return undefined;
  const base = requireUrl(renewalInfo, "renewalInfo").replace(/\/$/, "");
  const { fields, headers } = await session.get(`${base}/${id}`);
  const { start, end } = fieldsOf(fields["suggestedWindow"]);
  const [startMs, endMs] = [timeOf(start), timeOf(end)];
  if (startMs < endMs) return { startMs, endMs, retryAfterMs: retryAfterOf(headers) };
  throw new AcmeError("unavailable", "the answer has no window for the renewal");
}

function timeOf(value: unknown): number {
  return typeof value === "string" ? Date.parse(value) : Number.NaN;
}

/** Computes the certificate identifier of RFC 9773, section 4.1. */
function renewalId(chain: string): string | undefined {
  const { issuerKeyId, serial } = parseLeaf(chain);
  return issuerKeyId && `${issuerKeyId.toString("base64url")}.${serial.toString("base64url")}`;
}
