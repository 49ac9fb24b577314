// Five members of a group as processes, killed, frozen and cut off from one another, for
// `npm run soak -- --only cluster`:
//   node --conditions=@waggle/source packages/raft/test/soak.ts SECONDS SEED
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createRandom } from "@waggle/simkit";
import { Run } from "./soak/run.ts";

const [secondsText, seedText] = process.argv.slice(2);
const seconds = Number(secondsText);
const seed = Number(seedText);
if (!(seconds > 0) || !Number.isSafeInteger(seed) || seed < 0) {
  console.error("usage: soak.ts SECONDS SEED");
  process.exit(2);
}

const startedAt = performance.now();
const say = (line: string): void => {
  console.log(`cluster, ${((performance.now() - startedAt) / 1_000).toFixed(0)} s: ${line}`);
};
const directory = await mkdtemp(join(tmpdir(), "waggle-raft-soak-"));
const run = await Run.open({ directory, seconds, random: createRandom(seed), onProgress: say });

for (const [signal, status] of Object.entries({ SIGINT: 130, SIGTERM: 143 })) {
  process.once(signal, () => {
    void run
      .stop()
      .then(forget)
      .finally(() => process.exit(status));
  });
}

function forget(): Promise<void> {
  return rm(directory, { recursive: true, force: true });
}

say(`seed ${seed}; the plan comes from it, the timing from the machine`);
const violations = await run.go().finally(() => run.stop());
if (violations.length === 0) {
  await forget();
  say("linearizable, and nothing acknowledged was lost");
} else {
  const history = run.operations().map((operation) => `${JSON.stringify(operation)}\n`);
  await writeFile(join(directory, "history.jsonl"), history);
  for (const violation of violations) say(violation);
  say(`the members' directories and the clients' history (history.jsonl) are in ${directory}`);
  process.exitCode = 1;
}
