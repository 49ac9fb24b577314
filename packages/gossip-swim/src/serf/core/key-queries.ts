import { readValue } from "../../codec/msgpack/read-value.ts";
import { MessageBody } from "./body.ts";
import { encodeSerf, serfTypes } from "./messages.ts";

/**
 * The encryption keys of this node. Methods throw errors with a reason. A `KeyRing` implements it.
 */
export interface KeyPort {
  /** In base64, the primary key first. */
  list(): string[];
  add(key: Uint8Array): void;
  use(key: Uint8Array): void;
  remove(key: Uint8Array): void;
}

/** Maximum length of an AES key. */
const KEY_BYTES_MAX = 32;

const changes = {
  "_serf_install-key": "add",
  "_serf_use-key": "use",
  "_serf_remove-key": "remove",
} as const;

/**
 * Executes a query of `serf keys` and returns the response. Returns undefined for other queries.
 */
export function answerKeyQuery(
  { name, payload }: { readonly name: string; readonly payload: Uint8Array },
  { keys, onKeysChange }: { readonly keys: KeyPort | undefined; readonly onKeysChange: () => void },
  answerBytesMax: number,
): Uint8Array | undefined {
  if (name !== "_serf_list-keys" && !isChange(name)) return undefined;
  try {
    if (keys === undefined) return encodeAnswer({ Message: "this node does not encrypt" });
    if (!isChange(name)) return encodeList(keys.list(), answerBytesMax);
    const request = new MessageBody(readValue(payload, 1).value);
    keys[changes[name]](request.bytes("Key", KEY_BYTES_MAX));
    onKeysChange();
    return encodeAnswer({ Result: true });
  } catch (error) {
    return encodeAnswer({ Message: error instanceof Error ? error.message : "it failed" });
  }
}

function isChange(name: string): name is keyof typeof changes {
  return Object.hasOwn(changes, name);
}

/** Encodes all keys, or as many as fit into a response. */
function encodeList(keys: readonly string[], bytesMax: number): Uint8Array {
  const PrimaryKey = keys[0] ?? "";
  for (let count = keys.length; ; count -= 1) {
    const Message =
      count < keys.length ? `truncated: the first ${count} of ${keys.length} keys` : "";
    const answer = encodeAnswer({ Keys: keys.slice(0, count), Message, PrimaryKey, Result: true });
    if (answer.length <= bytesMax || count === 0) return answer;
  }
}

const emptyAnswer = { Keys: [] as readonly string[], Message: "", PrimaryKey: "", Result: false };

function encodeAnswer(answer: Partial<typeof emptyAnswer>): Uint8Array {
  return encodeSerf(serfTypes.keyResponse, { ...emptyAnswer, ...answer });
}
