/**
 * A client for ACME (RFC 8555) with the challenge `http-01`, and for renewal information (RFC
 * 9773). It has no timers, and another process can continue an order from its URL and key.
 * @packageDocumentation
 */
export { ACME_ANSWER_BYTES_MAX } from "../limits.ts";
export { type AcmeCache, createAcmeCache } from "./cache.ts";
export {
  type AcmeClient,
  type AcmeOrder,
  createAcmeClient,
  type OrderProgress,
  type Registration,
  type RenewalWindow,
} from "./client.ts";
export { AcmeError, type AcmeErrorCode, isAcmeError } from "./errors.ts";
export { accountThumbprint } from "./jws.ts";
export type { AcmeResponse, AcmeHttp, AcmeOptions, AcmeRequest } from "./session.ts";
