import type { AppliedEntry, StateMachine } from "@waggle/raft";
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";

/** Sets a key, or deletes it if the value is missing. */
interface Command {
  readonly key: string;
  readonly value?: string | undefined;
}

/** What `submit` returns for a command. */
export interface Result {
  readonly previous: string | undefined;
}

export function encode(command: Command): Uint8Array {
  return Buffer.from(JSON.stringify(command));
}

/** The replicated state. */
export class Store implements StateMachine<Result> {
  values = new Map<string, string>();

  apply(entries: readonly AppliedEntry[]): Result[] {
    return entries.map(({ data }) => {
      const { key, value } = JSON.parse(new TextDecoder().decode(data)) as Command;
      const previous = this.values.get(key);
      if (value === undefined) this.values.delete(key);
      else this.values.set(key, value);
      return { previous };
    });
  }

  snapshot(): AsyncIterable<Uint8Array> {
    return Readable.from([Buffer.from(JSON.stringify([...this.values]))]);
  }

  async restore(_index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.values = new Map((await json(chunks)) as [string, string][]);
  }
}
