// Durable appends per second as a share of what a loop in C reaches on the same disk at the same
// time, and the speed of recovery. The loop writes as many bytes per commit as the store does, into
// a file that was filled with zeros before. So was the store's segment, except for `sustained`:
// there segments have the default size and are filled with zeros in the background meanwhile, so
// that every byte is written twice. Recovery is what opening takes a fresh process.
//   pnpm --filter @waggle/raft-storage bench [--rounds 20] [--ms 50] [--recover-mib 1024]
//     [--directory DIR] [--json]
import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { openFileStore } from "../src/file/index.ts";
import { fillStore } from "../src/testing/index.ts";
import { type AppendsRow, measureAppends, median } from "./appends.ts";

const RECOVERY_ROUNDS = 5;

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "20" },
    ms: { type: "string", default: "50" },
    "recover-mib": { type: "string", default: "1024" },
    directory: { type: "string", default: tmpdir() },
    json: { type: "boolean", default: false },
    // Only opens the store there, for the recovery of another process.
    open: { type: "string" },
  },
});
if (values.open !== undefined) {
  const startedAt = performance.now();
  const store = await openFileStore({ directory: values.open });
  const tookMs = performance.now() - startedAt;
  console.log(tookMs, store.initial().entries.length);
  await store.close();
  process.exit();
}
const rounds = Number(values.rounds);
const roundMs = Number(values.ms);
const recoverMib = Number(values["recover-mib"]);
if (![rounds, roundMs, recoverMib].every((number) => Number.isSafeInteger(number) && number >= 0)) {
  console.error(
    "usage: bench [--rounds 20] [--ms 50] [--recover-mib 1024] [--directory DIR] [--json]",
  );
  process.exit(2);
}
const run = promisify(execFile);
const say = (text: string): void => {
  if (!values.json) console.log(text);
};
const directory = await mkdtemp(join(values.directory, "waggle-bench-"));

async function appends(): Promise<readonly AppendsRow[]> {
  const rows: AppendsRow[] = [];
  for await (const row of measureAppends({ directory, rounds, roundMs })) {
    if (row.entriesPerAppend !== rows.at(-1)?.entriesPerAppend) {
      say(`${row.entriesPerAppend} entries per append`);
    }
    const { name, appendsPerSecond, barePerSecond, share, p99Ms } = row;
    say(
      `  ${name.padEnd(14)} ${appendsPerSecond.toFixed(0).padStart(6)}/s, C ${barePerSecond.toFixed(0).padStart(6)}/s:` +
        ` ${share.toFixed(2)} of it, p99 ${p99Ms.toFixed(2)} ms`,
    );
    rows.push(row);
  }
  return rows;
}

async function recovery(bytesOfEntry: number) {
  const place = join(directory, "recover");
  const store = await openFileStore({ directory: place });
  await fillStore(store, { bytes: recoverMib * 1_048_576, entryBytes: bytesOfEntry });
  await store.close();
  const times: number[] = [];
  let entries = 0;
  for (let round = 0; round < RECOVERY_ROUNDS; round += 1) {
    const options = [...process.execArgv, import.meta.filename, "--open", place];
    const { stdout } = await run(process.execPath, options);
    const [openedMs = 0, found = 0] = stdout.split(" ").map(Number);
    times.push(openedMs);
    entries = found;
  }
  await rm(place, { recursive: true });
  const tookMs = median(times);
  const megabytesPerSecond = (entries * bytesOfEntry) / 1_000 / tookMs;
  say(
    `recovery of ${recoverMib} MiB in ${entries} entries of ${bytesOfEntry} bytes: ${tookMs.toFixed(0)} ms, ${megabytesPerSecond.toFixed(0)} MB/s`,
  );
  return { entries, bytesOfEntry, tookMs, megabytesPerSecond };
}

try {
  const result = {
    appends: rounds > 0 ? await appends() : [],
    recovery:
      recoverMib > 0 ? [await recovery(256), await recovery(1_024), await recovery(4_096)] : [],
  };
  if (values.json) console.log(JSON.stringify(result));
} finally {
  await rm(directory, { recursive: true });
}
