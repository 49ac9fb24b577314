import type { ClientHistory, TestCluster, TestMember } from "../../src/testing/index.ts";
import type { MapInput, Random, RegisterOutput } from "@waggle/simkit";
import type { ProposalOutcome, ProposalPlace } from "../../src/index.ts";
import { isRaftNodeError } from "../../src/index.ts";
import { plainEntry } from "../../src/sessions/index.ts";
import { encodeWrite, type KeyValueMachine } from "./key-value-machine.ts";

/** What the clients of one run share. */
export interface ClientParts {
  readonly cluster: TestCluster<KeyValueMachine>;
  readonly history: ClientHistory<MapInput, RegisterOutput>;
  readonly keys: readonly string[];
  /** Writes that were refused: none may ever be applied. */
  readonly refused: Set<string>;
  /** What `outcomeOf` said of writes of unknown outcome. */
  readonly outcomes: Map<string, ProposalOutcome>;
  readonly sleep: (ms: number) => Promise<void>;
  readonly count: (what: string) => void;
  /** Notes what must not happen; the run fails by it. */
  readonly fail: (error: unknown) => void;
  /** False once clients are to stop. */
  readonly isOn: () => boolean;
}

/** Reads and writes on whatever member it likes, one call at a time, as long as it may. */
export async function runClient(name: string, random: Random, parts: ClientParts): Promise<void> {
  let number = 0;
  let last = "";
  while (parts.isOn()) {
    await parts.sleep(random.range(0, 60));
    const member = pickMember(parts.cluster, random);
    if (member === undefined || !parts.isOn()) continue;
    const key = random.pick(parts.keys);
    const value = `${name}.${(number += 1)}`;
    const choice = random.next();
    if (choice < 0.35) await read(parts, { name, member, key, random });
    else {
      const operation =
        choice < 0.75
          ? ({ kind: "write", value } as const)
          : choice < 0.95
            ? ({ kind: "compare-and-set", expected: random.pick([last, ""]), value } as const)
            : ({ kind: "delete" } as const);
      await write(parts, { name, member, value, input: { key, operation }, random });
      last = value;
    }
  }
}

/** Mostly whoever leads, since only there writes are taken. */
export function pickMember(
  cluster: TestCluster<KeyValueMachine>,
  random: Random,
): TestMember<KeyValueMachine> | undefined {
  const running = cluster.members.filter((member) => member.isRunning);
  if (running.length === 0) return undefined;
  const leading = running.filter((member) => member.node.status().leader === member.id);
  return random.chance(0.8) && leading.length > 0 ? random.pick(leading) : random.pick(running);
}

interface Write {
  readonly name: string;
  readonly member: TestMember<KeyValueMachine>;
  readonly value: string;
  readonly input: MapInput;
  readonly random: Random;
}

async function write(parts: ClientParts, { name, member, value, input, random }: Write) {
  const { signal, abort } = aborting(parts, random);
  const extraBytes = random.chance(0.2) ? random.integer(3_000) : 0;
  const data = plainEntry(encodeWrite({ name: value, input }, extraBytes));
  const isSubmitted = random.chance(0.4);
  const running = parts.cluster.members.filter(({ isRunning }) => isRunning);
  const applied = isSubmitted
    ? random.pick(running).node.submit(data, { signal, timeoutMs: 1_500 })
    : member.node.propose(data, { signal });
  const call = applied.then(({ result }) => result as boolean);
  call.catch((error: unknown) => {
    if (!isRaftNodeError(error)) throw error;
    parts.count(`${isSubmitted ? "submit" : "write"}: ${error.code}, ${error.outcome}`);
    if (error.outcome === "refused") parts.refused.add(value);
    else if (error.place !== undefined) void findOut(parts, value, { place: error.place, random });
  });
  await parts.history.note(name, input, call);
  abort();
}

/** Asks some member, at some time, what became of a write. */
async function findOut(
  parts: ClientParts,
  value: string,
  { place, random }: { readonly place: ProposalPlace; readonly random: Random },
): Promise<void> {
  await parts.sleep(random.range(0, 500));
  const member = pickMember(parts.cluster, random);
  if (member === undefined) return;
  try {
    const outcome = await member.node.outcomeOf(place, { timeoutMs: 3_000 });
    parts.count(`found out: ${outcome}`);
    parts.outcomes.set(value, outcome);
  } catch (error) {
    if (!isRaftNodeError(error)) throw error;
  }
}

async function read(
  parts: ClientParts,
  place: {
    readonly name: string;
    readonly member: TestMember<KeyValueMachine>;
    readonly key: string;
    readonly random: Random;
  },
): Promise<void> {
  const { name, member, key, random } = place;
  const { signal, abort } = aborting(parts, random);
  const { node, stateMachine } = member;
  const call = node.read({ timeoutMs: 2_000, signal }).then(() => {
    parts.count("read");
    return stateMachine.get(key);
  });
  call.catch((error: unknown) => {
    if (!isRaftNodeError(error)) throw error;
    parts.count(`read: ${error.code}`);
  });
  await parts.history.note(name, { key, operation: { kind: "read" } }, call);
  abort();
}

/** Now and then a client gives up waiting. */
function aborting(parts: ClientParts, random: Random) {
  const controller = new AbortController();
  const isImpatient = random.chance(0.1);
  if (isImpatient) {
    void parts.sleep(random.range(0, 300)).then(() => {
      controller.abort();
    });
  }
  return {
    signal: controller.signal,
    abort: () => {
      controller.abort();
    },
  };
}
