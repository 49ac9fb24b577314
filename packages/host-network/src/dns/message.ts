import * as packet from "dns-packet";
import { isIpv6 } from "../core/ipv6.ts";
import type { LookupResult } from "../core/resolve-name.ts";
import { DNS_TTL_SECONDS } from "../limits.ts";

/** The used parts of a DNS query. */
export interface Query {
  readonly id: number;
  readonly flags: number;
  /** Largest UDP response that the client accepts, in bytes. */
  readonly datagramBytesMax: number;
  readonly question: packet.Question;
}

/** Error codes of a DNS response. */
export type ResponseCode = keyof typeof RESPONSE_CODES;

const RESPONSE_CODES = { "server-failure": 2, "no-such-name": 3 };

/** Largest UDP response without EDNS. */
const DATAGRAM_BYTES_DEFAULT = 512;

/** Encodes the reverse lookup of an IPv4 address. */
export function encodeReverseQuery(id: number, address: string): Buffer {
  const name = `${address.split(".").reverse().join(".")}.in-addr.arpa`;
  return packet.encode({ type: "query", id, questions: [{ type: "PTR", name }] });
}

/** Decodes a query. `undefined` if it is malformed or unusual. */
export function decodeQuery(bytes: Buffer): Query | undefined {
  try {
    const { id = 0, flags = 0, type, questions = [], additionals = [] } = packet.decode(bytes);
    const [question] = questions;
    if (type !== "query" || questions.length !== 1 || question === undefined) return undefined;
    const options = additionals.find((each) => each.type === "OPT");
    const size = options?.type === "OPT" ? options.udpPayloadSize : 0;
    return { id, flags, question, datagramBytesMax: Math.max(size, DATAGRAM_BYTES_DEFAULT) };
  } catch {
    return undefined;
  }
}

/**
 * Encodes a response of at most `bytesMax` bytes. If answers do not fit, it is marked as truncated,
 * and the client retries over TCP.
 */
export function encodeAnswer(query: Query, answer: LookupResult, bytesMax: number): Buffer {
  if (answer.kind === "no-such-name") return encodeFailure(query, "no-such-name");
  let answers = answersOf(query.question.name, answer);
  let bytes = encode(query, { flags: packet.AUTHORITATIVE_ANSWER, answers });
  while (bytes.length > bytesMax) {
    answers = answers.slice(0, Math.floor((answers.length * bytesMax) / (bytes.length + 1)));
    const flags = packet.AUTHORITATIVE_ANSWER | packet.TRUNCATED_RESPONSE;
    bytes = encode(query, { flags, answers });
  }
  return bytes;
}

export function encodeFailure(query: Query, code: ResponseCode): Buffer {
  return encode(query, { flags: RESPONSE_CODES[code], answers: [] });
}

function encode(
  { id, flags, question }: Query,
  response: { readonly flags: number; readonly answers: packet.Answer[] },
): Buffer {
  return packet.encode({
    type: "response",
    id,
    flags: packet.RECURSION_AVAILABLE | (flags & packet.RECURSION_DESIRED) | response.flags,
    questions: [question],
    answers: response.answers,
  });
}

function answersOf(name: string, answer: LookupResult): packet.Answer[] {
  const common = { name, ttl: DNS_TTL_SECONDS };
  switch (answer.kind) {
    case "addresses":
      return answer.addresses.map((data) => ({
        ...common,
        type: isIpv6(data) ? "AAAA" : "A",
        data,
      }));
    case "name":
      return [{ ...common, type: "PTR", data: answer.name }];
    default:
      return [];
  }
}
