import type { MapInput, RegisterOutput } from "@waggle/simkit";
import type { Answer, KeyValueClient } from "../../benchmarks/kv/client.ts";
import type { Refusal } from "../../benchmarks/kv/protocol.ts";
import { Status } from "../../benchmarks/kv/protocol.ts";
import { nodeId, RaftNodeError, type RaftNodeErrorCode } from "../../src/index.ts";

/**
 * Sends one operation to a member. Resolves with what a read found (nothing is the empty string),
 * with true for a change that was made, and with what a compare-and-set found instead. Rejects as
 * the member's own node did: with an outcome of `unknown` also when no answer comes in time.
 */
export function ask(
  client: KeyValueClient,
  { key, operation }: MapInput,
  timeoutMs: number,
): Promise<RegisterOutput> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      reject(new RaftNodeError("timeout", "no answer", { outcome: "unknown" }));
    }, timeoutMs);
    const take = ({ status, body }: Answer): void => {
      clearTimeout(timer);
      const text = Buffer.from(body).toString("latin1");
      if (status === Status.refused || status === Status.unknown) reject(errorOf(status, text));
      else if (operation.kind === "read") resolve(text);
      else if (status === Status.done) resolve(true);
      // After a byte that says whether there is anything.
      else resolve(text.slice(1));
    };
    const name = Buffer.from(key);
    switch (operation.kind) {
      case "read":
        client.get(name, take);
        return;
      case "write":
        client.put(name, Buffer.from(operation.value), take);
        return;
      case "compare-and-set": {
        const { expected, value } = operation;
        const change = {
          expected: expected === "" ? undefined : Buffer.from(expected),
          value: Buffer.from(value),
        };
        client.swap(name, change, take);
        return;
      }
      case "delete":
        throw new RangeError("members know of no deletes");
    }
  });
}

function errorOf(status: Status, text: string): RaftNodeError {
  const { code, message = "", leader } = JSON.parse(text) as Partial<Refusal>;
  return new RaftNodeError(code as RaftNodeErrorCode, message, {
    outcome: status === Status.refused ? "refused" : "unknown",
    leader: leader === undefined ? undefined : nodeId(leader),
  });
}
