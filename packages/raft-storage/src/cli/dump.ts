import { basename } from "node:path";
import { recover } from "../file/recovery.ts";
import { isEntry, type Item } from "../file/segment/items.ts";
import type { RaftLogArguments, RaftLogDependencies } from "./command.ts";
import { openLogLocation } from "./key-file.ts";

const SHOWN_BYTES = 16;

/** Prints every record. @throws RaftStoreError `corrupt`, after printing all intact records. */
export async function dump(args: RaftLogArguments, deps: RaftLogDependencies): Promise<number> {
  const { from, to, json } = args;
  const isRange = from > 0 || to < Number.MAX_SAFE_INTEGER;
  const { torn } = await recover(await openLogLocation(args, deps), (walked) => {
    const file = walked.segment.name;
    for (const item of walked.items) {
      if (isRange && !(isEntry(item) && inRange(item.index, from, to))) continue;
      deps.out(
        json
          ? JSON.stringify({ file, offset: walked.offset, ...toJson(item) })
          : `${file} ${walked.offset}  ${formatItem(item)}`,
      );
    }
  });
  if (torn !== undefined) {
    deps.err(`${basename(torn.file)} ${torn.offset}  incomplete write; the next open removes it`);
  }
  return 0;
}

function inRange(index: number, from: number, to: number): boolean {
  return index >= from && index <= to;
}

function formatItem(item: Item): string {
  switch (item.kind) {
    case "mark":
      return "mark: everything before is synced";
    case "hard-state": {
      const { term, vote, commit } = item.hardState;
      return `hard state: term ${term}, vote ${vote}, commit ${commit}`;
    }
    case "snapshot": {
      const { index, term, confState } = item.metadata;
      return `snapshot ${index}: term ${term}, voters ${confState.voters.join(" ")}`;
    }
    case "normal":
    case "conf-change":
    case "conf-change-v2": {
      const { index, term, kind, data } = item;
      const shown = Buffer.from(data.subarray(0, SHOWN_BYTES)).toString("hex");
      const rest = data.byteLength > SHOWN_BYTES ? "…" : "";
      return `entry ${index}: term ${term}, ${kind}, ${data.byteLength} bytes ${shown}${rest}`;
    }
  }
}

function toJson(item: Item): object {
  switch (item.kind) {
    case "mark":
      return { type: "mark" };
    case "hard-state":
      return { type: "hard-state", ...item.hardState };
    case "snapshot":
      return { type: "snapshot", ...item.metadata };
    case "normal":
    case "conf-change":
    case "conf-change-v2":
      return { type: "entry", ...item, data: Buffer.from(item.data).toString("base64") };
  }
}
