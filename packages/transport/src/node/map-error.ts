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
  // Codes of TLS that do not mean a foreign protocol.
  ERR_SSL_DECRYPTION_FAILED_OR_BAD_RECORD_MAC: "unauthenticated",
  ERR_SSL_SSLV3_ALERT_BAD_RECORD_MAC: "unauthenticated",
};

/** Converts a platform error. Unknown errors become `broken`. */
export function mapError(error: Error, address: Address): TransportError {
  const systemCode = String(Reflect.get(error, "code"));
  const code = codes[systemCode] ?? (systemCode.startsWith("ERR_SSL_") ? "protocol" : "broken");
  return new TransportError(code, error.message, { address, cause: error });
}
