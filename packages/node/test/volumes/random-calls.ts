// Random calls for volumes and staging volumes. Copy stores get few, because each of their calls
// starts a thread on a real node.
import { createRandom, type Random } from "@waggle/simkit";
import { stagingVolumeName } from "@waggle/swarm-state/internal";
import { idOf, ignoreProgress, outcomeOf, STORE, type VolumeNode } from "./volume-node.ts";

const NAMES = ["db", "media"];

/** Few moves, so that most calls meet what earlier ones have left. */
const MOVES = [
  { name: "db", moveId: idOf("first") },
  { name: "db", moveId: idOf("second") },
  { name: "media", moveId: idOf("third") },
];

type Arguments = ReturnType<typeof drawArguments>;
type Call = (node: VolumeNode, args: Arguments) => Promise<unknown>;

/** The calls, with their weights. */
const CALLS: Readonly<Record<string, readonly [number, Call]>> = {
  create: [4, ({ disk }, { name, content }) => disk.write(name, content)],
  remove: [2, ({ data }, { name }) => data.remove(name)],
  write: [3, ({ access }, args) => access.write(args.name, access.read(args.from), args)],
  discard: [3, ({ access }, { name, moveId }) => access.discard(name, moveId)],
  stage: [6, ({ files }, args) => files.stage(args.name, files.pack(args.from), args)],
  swap: [8, ({ files }, args) => files.swap(args.moveId, args)],
  dropStage: [3, ({ access }, { moveId }) => access.discard(stagingVolumeName(moveId), moveId)],
  setAside: [
    2,
    ({ copies }, { name, moveId, from }) => copies.setAside(name, { moveId, as: `${from}-aside` }),
  ],
  leave: [2, ({ files }, { name, attempt }) => files.leave(name, { sinceMs: attempt, to: "h2" })],
  runTask: [3, (node, { name, attempt }) => node.tryTask(name, attempt)],
  // With points, a store shares no files with its volumes.
  copy: [1, (node, { from }) => node.copy({ names: [from], keepMs: 3_600_000 })],
  unpack: [
    1,
    ({ copies }, { name, from, moveId, attempt }) =>
      copies.unpack(STORE, [{ name: from, into: { name }, moveId, attempt }], ignoreProgress),
  ],
};

const WEIGHTED = Object.entries(CALLS).flatMap(([type, [weight, call]]) =>
  Array.from({ length: weight }, () => ({ type, call })),
);

/** Makes the same calls for the same seed. Returns a line for each, with all that it has caused. */
export async function runRandomCalls(node: VolumeNode, seed: number, count: number) {
  const random = createRandom(seed);
  const lines: string[] = [];
  for (const name of NAMES) await node.disk.write(name, name);
  for (let step = 0; step < count; step++) {
    const { type, call } = random.pick(WEIGHTED);
    const args = drawArguments(random, step);
    const outcome = await outcomeOf(call(node, args));
    const state = await describeState(node, args);
    lines.push(`${type} ${JSON.stringify(args)} -> ${outcome}, ${JSON.stringify(state)}`);
  }
  return lines;
}

function drawArguments(random: Random, step: number) {
  return {
    ...random.pick(MOVES),
    attempt: random.pick([1, 2, 3]),
    from: random.pick(NAMES),
    replaces: random.chance(0.5),
    content: `step ${step}`,
    labels: {},
  };
}

async function describeState({ access, files, points, disk }: VolumeNode, args: Arguments) {
  return {
    contents: Object.entries(await disk.contents()).sort(),
    writer: (await access.inspect(args.name))?.moveId,
    stage: await files.stateOf(args.moveId),
    points: (await points.history(STORE))?.points.map(({ bytes }) => bytes),
  };
}
