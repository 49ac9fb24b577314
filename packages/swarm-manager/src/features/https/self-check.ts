import type { CertificateProblem, View } from "@waggle/swarm-state";
import { hostOf } from "../../addressing/host-port.ts";
import type { IssuerPort } from "../../ports/issuer.ts";
import { CHECKED_ADDRESSES_MAX } from "./limits.ts";

/** The context of the leader's self-check of a host name, which precedes an order. */
export interface SelfCheck {
  readonly host: string;
  readonly token: string;
  readonly thumbprint: string;
  readonly view: View;
  readonly issuer: Pick<IssuerPort, "resolve" | "fetch">;
  readonly signal: AbortSignal;
}

/** Error codes which mean that the leader has no IPv6. They say nothing about the address. */
const NO_IPV6: readonly string[] = ["ENETUNREACH", "EADDRNOTAVAIL", "EAFNOSUPPORT"];

/**
 * Fetches a challenge from each address of the name, as the authority would. Returns why that
 * fails. Never rejects.
 */
export async function checkName(check: SelfCheck): Promise<CertificateProblem | undefined> {
  const { host, issuer, signal } = check;
  let addresses: readonly string[];
  try {
    addresses = [...(await issuer.resolve(host, signal))].sort().slice(0, CHECKED_ADDRESSES_MAX);
  } catch (error) {
    return problem("dns", `The DNS lookup of ${host} fails (${codeOf(error, signal)}).`);
  }
  if (addresses.length === 0) {
    return problem("dns", `DNS has no A or AAAA record for ${host}. Point it to the nodes.`);
  }
  const results = await Promise.all(addresses.map((address) => checkAddress(check, address)));
  const failed = results.filter((result) => result !== undefined);
  const [first] = failed;
  if (first === undefined) return undefined;
  const found = failed.map(({ text }) => text).join("; ");
  const advice =
    first.cause === "dns"
      ? `Point it only to nodes, such as ${nodeAddresses(check.view).slice(0, 3).join(", ")}, or forward port 80 to them.`
      : "The authority needs port 80: check the firewall, and that no other program uses the port.";
  return problem(first.cause, `DNS points ${host} to ${found}. ${advice}`);
}

async function checkAddress(
  { host, token, thumbprint, view, issuer, signal }: SelfCheck,
  address: string,
): Promise<{ readonly cause: "dns" | "connection"; readonly text: string } | undefined> {
  let what: string;
  try {
    const path = `/.well-known/acme-challenge/${token}`;
    const { status, body } = await issuer.fetch({ address, host, path }, signal);
    if (status === 200 && body.trim() === `${token}.${thumbprint}`) return undefined;
    what = `another server answers on port 80 (status ${status})`;
  } catch (error) {
    const code = codeOf(error, signal);
    if (address.includes(":") && NO_IPV6.includes(code)) return undefined;
    what = code === "ECONNREFUSED" ? "port 80 is closed" : `port 80 does not answer (${code})`;
  }
  return nodeAddresses(view).includes(address)
    ? { cause: "connection", text: `the node ${address}, where ${what}` }
    : { cause: "dns", text: `${address}, which no node advertises, and where ${what}` };
}

function nodeAddresses(view: View): string[] {
  const all = Array.from(view.list("node"), ({ status }) => hostOf(status.address));
  return [...new Set(all)].filter((address) => address !== "");
}

function codeOf(error: unknown, signal: AbortSignal): string {
  const code: unknown = error instanceof Error ? Reflect.get(error, "code") : undefined;
  if (signal.aborted) return "timeout";
  return typeof code === "string" ? code : "no valid answer";
}

function problem(cause: CertificateProblem["cause"], message: string): CertificateProblem {
  return { cause, message, isCheckFailing: true };
}
