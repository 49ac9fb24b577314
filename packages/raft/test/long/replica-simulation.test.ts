import { expect, onTestFinished, test, vi } from "vitest";
import { profileNames } from "../simulation/profile.ts";
import { runReplicaSeed, traceReplicaSeed } from "../simulation/replica-simulation.ts";

const SEEDS = 100;
/** A further seed, in which a member loses track of a submitted proposal. That is rare. */
const RARE_SEED = 157;
const REPLAY = "npm run soak -- --only replica --replay";

/** What must have happened over all seeds, so that no part of the simulation dies unnoticed. */
const EXPECTED_COVERAGE = [
  ...profileNames.map((name) => `profile: ${name}`),
  "a backup was restored",
  "a change was made",
  "a member was demoted",
  "a member was replaced",
  "a removed member has ended",
  "a session expired",
  "a start failed",
  "disk full for anything",
  "disk full for new files",
  "disk full for snapshots",
  "event: disk-recovered",
  "event: disk-stalled",
  "event: failed",
  "event: member-catching-up",
  "event: members",
  "event: removed",
  "event: restored",
  "found out: applied",
  "found out: lost",
  "members changed while a snapshot was sent",
  "power of all",
  "read",
  "read: stopped",
  "read: timeout",
  "restart",
  "submit: aborted, refused",
  "submit: aborted, unknown",
  "submit: leadership-lost, unknown",
  "submit: stopped-in-flight, unknown",
  "submit: timeout, refused",
  "submit: timeout, unknown",
  "tried again, unknown",
  "verdict: linearizable",
  "warning: refused a snapshot",
  "warning: the disk is full: could not take a snapshot, keeping the log",
  "write: aborted, unknown",
  "write: leadership-lost, unknown",
  "write: not-leader, refused",
  "write: overloaded, refused",
  "write: stopped-in-flight, unknown",
  "write: transfer-in-progress, refused",
];

test(`${SEEDS} seeds: replicas are safe under faults, and make progress after them`, async () => {
  const failures: string[] = [];
  const coverage = new Set<string>();
  for (const seed of [...Array.from({ length: SEEDS }, (_, at) => at + 1), RARE_SEED]) {
    const result = await runReplicaSeed(seed);
    for (const what of result.facts.coverage.keys()) coverage.add(what);
    if (!result.ok) failures.push(`${REPLAY} ${seed}: ${result.violation}`);
  }
  expect(failures).toEqual([]);
  expect(EXPECTED_COVERAGE.filter((name) => !coverage.has(name))).toEqual([]);
  // Takes seconds on an idle core; the limit is for machines that do a lot else.
}, 360_000);

test("a seed gives the same events twice, at any machine speed", async () => {
  let realMs = 0;
  let stepMs = 0;
  const now = vi.spyOn(performance, "now").mockImplementation(() => (realMs += stepMs));
  onTestFinished(() => {
    now.mockRestore();
  });
  const digestOf = async (seed: number): Promise<string> =>
    (await runReplicaSeed(seed)).facts.digest;
  for (let seed = 1; seed <= profileNames.length; seed += 1) {
    stepMs = 0;
    const digest = await digestOf(seed);
    stepMs = 1_000;
    expect([seed, await digestOf(seed)]).toEqual([seed, digest]);
  }
  expect((await traceReplicaSeed(1_000)).length).toBeGreaterThan(100);
}, 120_000);
