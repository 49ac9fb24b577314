// Members of different releases compare these hashes. If a result changes, rename the scheme in
// `state-hash.ts`.
import { writeUtf8 } from "../helpers/utf8.ts";
import { isSharedPart } from "../helpers/schema/plain.ts";

/** Seeds, so that `[]`, `{}`, `""` and `0` have different hashes. */
const SEEDS = { null: 1, false: 2, true: 3, number: 4, text: 5, list: 6, object: 7 } as const;

/** From this length on, it is faster to encode a text and to read four bytes at a time. */
const LONG_TEXT_UNITS = 64;
const BLOCK_UNITS = 8_192;
/** A UTF-16 code unit takes up to three bytes. Zeros pad the end. */
const block = new Uint8Array(3 * BLOCK_UNITS + 8);
const words = new DataView(block.buffer);

const hashesOfSharedParts = new WeakMap<object, number>();

/** Most objects have the same keys as the one before. So keys are cached by their position. */
const CACHED_KEYS = 256;
const cachedKeys = Array.from({ length: CACHED_KEYS }, () => "");
const hashesOfKeys = new Int32Array(CACHED_KEYS).fill(mix(hashText(""), 0));
let keyPosition = 0;

/**
 * A 32-bit hash of plain data, which stays the same after a round trip through JSON. It ignores
 * the order of keys, undefined fields and the sign of zero. It is not cryptographic.
 */
export function hashPlain(value: unknown): number {
  keyPosition = 0;
  return hashValue(value);
}

function hashValue(value: unknown): number {
  if (typeof value === "string") return hashText(value);
  if (typeof value === "number") return hashNumber(value);
  if (typeof value === "boolean") return value ? SEEDS.true : SEEDS.false;
  if (typeof value !== "object" || value === null) return SEEDS.null;
  if (!isSharedPart(value)) return hashContainer(value);
  let hash = hashesOfSharedParts.get(value);
  if (hash === undefined) hashesOfSharedParts.set(value, (hash = hashContainer(value)));
  return hash;
}

function hashContainer(value: object): number {
  if (Array.isArray(value)) {
    let hash = mix(SEEDS.list, 0);
    for (const item of value) hash = mix(hash, hashValue(item));
    return hash;
  }
  let sum = 0;
  for (const key in value) {
    const item = (value as Record<string, unknown>)[key];
    if (item !== undefined) sum = (sum + mix(hashKey(key), hashValue(item))) | 0;
  }
  return mix(mix(SEEDS.object, sum), 0);
}

function hashKey(key: string): number {
  const at = keyPosition++ % CACHED_KEYS;
  if (cachedKeys[at] !== key) {
    cachedKeys[at] = key;
    hashesOfKeys[at] = mix(hashText(key), 0);
  }
  return hashesOfKeys[at] ?? 0;
}

function hashNumber(value: number): number {
  // Adding 0 turns -0 into 0.
  words.setFloat64(0, value + 0, true);
  return mix(mix(SEEDS.number, words.getInt32(4, true)), words.getInt32(0, true));
}

function hashText(text: string): number {
  const { length } = text;
  let hash = mix(mix(SEEDS.text, 0), length);
  if (length >= LONG_TEXT_UNITS) {
    for (let at = 0; at < length; at += BLOCK_UNITS) {
      hash = mixBlock(hash, text.slice(at, at + BLOCK_UNITS));
    }
    return hash;
  }
  for (let at = 1; at < length; at += 2) {
    hash = mix(hash, text.charCodeAt(at - 1) | (text.charCodeAt(at) << 16));
  }
  return length % 2 === 0 ? hash : mix(hash, text.charCodeAt(length - 1));
}

function mixBlock(before: number, text: string): number {
  const bytes = writeUtf8(text, block) ?? 0;
  words.setFloat64(bytes, 0);
  // The processor computes both lanes at the same time.
  let even = before;
  let odd = 0;
  for (let at = 0; at < bytes; at += 8) {
    even = mix(even, words.getInt32(at, true));
    odd = mix(odd, words.getInt32(at + 4, true));
  }
  return mix(mix(even, 0), odd);
}

/**
 * Mixes a 32-bit word into a hash. It is a bijection in each argument, so changing one word always
 * changes the result.
 */
function mix(hash: number, word: number): number {
  const product = Math.imul(hash ^ word, 0x9e3779b1);
  return product ^ (product >>> 15);
}
