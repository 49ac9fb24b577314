import { DNS_CACHED_MAX, DNS_DATAGRAM_BYTES_MAX } from "../limits.ts";

const ID_BYTES = 2;
const HEADER_BYTES = 12;
/** A question ends with the root label, its type and its class. */
const QUESTION_END_BYTES = 5;

interface Entry {
  readonly response: Buffer;
  /** Where the records begin. All have the same length. */
  readonly recordsAt: number;
  readonly records: number;
  rotation: number;
}

/**
 * Caches recent responses to skip decoding, lookup and encoding. Clients query the same few names
 * repeatedly.
 */
export class ResponseCache {
  readonly #entries = new Map<string, Entry>();

  /**
   * The response for this query of this client, if it is known. Each time, another record comes
   * first.
   */
  get(client: string, query: Buffer): Buffer | undefined {
    const entry = this.#entries.get(keyOf(client, query));
    if (entry === undefined) return undefined;
    const { response, recordsAt, records } = entry;
    const copy = Buffer.from(response);
    copy.writeUInt16BE(query.readUInt16BE(0));
    if (records < 2) return copy;
    entry.rotation = (entry.rotation + 1) % records;
    const firstAt = recordsAt + (entry.rotation * (response.length - recordsAt)) / records;
    const moved = response.copy(copy, recordsAt, firstAt);
    response.copy(copy, recordsAt + moved, recordsAt, firstAt);
    return copy;
  }

  /**
   * Caches a response from `encodeAnswer`. A truncated one is not kept, because it lacks some
   * addresses.
   */
  put(client: string, query: Buffer, response: Buffer): void {
    const isTruncated = (response.readUInt8(2) & 0x02) !== 0;
    if (isTruncated || query.length > DNS_DATAGRAM_BYTES_MAX) return;
    if (this.#entries.size >= DNS_CACHED_MAX) this.clear();
    const records = response.readUInt16BE(6);
    // Names that have several records contain no zero byte.
    const recordsAt = response.indexOf(0, HEADER_BYTES) + QUESTION_END_BYTES;
    this.#entries.set(keyOf(client, query), { response, recordsAt, records, rotation: 0 });
  }

  clear(): void {
    this.#entries.clear();
  }
}

function keyOf(client: string, query: Buffer): string {
  return `${client} ${query.toString("latin1", ID_BYTES)}`;
}
