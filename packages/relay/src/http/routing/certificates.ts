import { X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContext } from "node:tls";
import type { HostCertificate } from "../../http-types.ts";
import { wildcardOf } from "./route-table.ts";

interface ParsedCertificate {
  readonly context: SecureContext;
  readonly leaf: X509Certificate;
}

/**
 * Finds the certificate of a host name: its own, or else that of its wildcard. Parses each at its
 * first use.
 */
export class Certificates {
  readonly #all: ReadonlyMap<string, HostCertificate>;
  readonly #parsed = new WeakMap<HostCertificate, ParsedCertificate | undefined>();

  constructor(all: ReadonlyMap<string, HostCertificate>) {
    this.#all = all;
  }

  contextOf(name: string): SecureContext | undefined {
    return this.#find(name)?.context;
  }

  /**
   * Whether the certificate of `serverName` is also valid for `host`. Browsers then use one
   * connection for both.
   */
  covers(serverName: string, host: string): boolean {
    const options = { subject: "never", partialWildcards: false } as const;
    return this.#find(serverName)?.leaf.checkHost(host, options) !== undefined;
  }

  #find(name: string): ParsedCertificate | undefined {
    const certificate = this.#all.get(name) ?? this.#all.get(wildcardOf(name));
    if (certificate === undefined) return undefined;
    if (!this.#parsed.has(certificate)) this.#parsed.set(certificate, parse(certificate));
    return this.#parsed.get(certificate);
  }
}

function parse({ chain, key }: HostCertificate): ParsedCertificate | undefined {
  try {
    return { context: createSecureContext({ cert: chain, key }), leaf: new X509Certificate(chain) };
  } catch {
    // The controller has checked the certificate, but may run on another release of Node.
    return undefined;
  }
}
