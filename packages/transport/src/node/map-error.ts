import type { Address } from "../address.ts";
import { TransportError, type TransportErrorCode } from "../errors.ts";

const codes: Readonly<Record<string, TransportErrorCode>> = {
  ECONNREFUSED: "refused",
  EHOSTUNREACH: "unreachable",
  ENETUNREACH: "unreachable",
  EHOSTDOWN: "unreachable",
  ENETDOWN: "unreachable",
  ENOTFOUND: "unreachable",
  EAI_AGAIN: "unreachable",
  ETIMEDOUT: "timeout",
  EADDRINUSE: "address-in-use",
  EADDRNOTAVAIL: "address-unavailable",
  EACCES: "address-unavailable",
  EINVAL: "address-unavailable",
};

/** Codes of TLS that do not mean a foreign protocol. */
const tlsCodes: Readonly<Record<string, TransportErrorCode>> = {
  ERR_SSL_DECRYPTION_FAILED_OR_BAD_RECORD_MAC: "unauthenticated",
  ERR_SSL_SSLV3_ALERT_BAD_RECORD_MAC: "unauthenticated",
};

/** Converts a platform error. Unknown errors become `broken`. */
export function mapError(error: Error, address: Address): TransportError {
  const systemCode: unknown = Reflect.get(error, "code");
  const code = typeof systemCode === "string" ? codeFor(systemCode) : undefined;
  return new TransportError(code ?? "broken", error.message, { address, cause: error });
}

function codeFor(systemCode: string): TransportErrorCode | undefined {
  const fallback = systemCode.startsWith("ERR_SSL_") ? "protocol" : undefined;
  return codes[systemCode] ?? tlsCodes[systemCode] ?? fallback;
}
