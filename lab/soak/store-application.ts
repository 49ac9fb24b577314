import { createObjectStore, isStoreError } from "@waggle/swarm-state/store";
import type { Kinds, Lock, ObjectStore } from "@waggle/swarm-state/store";
import {
  type Application,
  type CreateApplication,
  refusal,
} from "../../packages/raft/test/simulation/operator/application.ts";
import { runOperatorSeed } from "../../packages/raft/test/simulation/operator/operator-simulation.ts";

type Register = Readonly<Record<string, string | undefined>>;

type Clock = Parameters<CreateApplication>[0];
type RaftNode = Parameters<Application["connect"]>[0];
type Compete = (
  store: Pick<ObjectStore<Kinds>, "lock">,
  node: RaftNode,
  clock: Clock,
) => Promise<void>;

/** Runs the operator's acts on object stores, whose members also compete for a lock. */
export async function runStoreOperatorSeed(seed: number): ReturnType<typeof runOperatorSeed> {
  let violation: string | undefined;
  const holders = new Map<string | undefined, Lock>();
  const compete: Compete = async (store, node, clock) => {
    while (node.status().state === "running") {
      const lock = await store.lock("job", { ttlMs: 2_000 }).catch(() => undefined);
      const { groupId } = node.status();
      if (lock !== undefined && groupId !== undefined) {
        const last = holders.get(groupId);
        if (last !== undefined && (!last.signal.aborted || last.token >= lock.token)) {
          violation ??= `the holders with the tokens ${last.token} and ${lock.token} overlap`;
        }
        holders.set(groupId, lock);
      }
      await new Promise<void>((resolve) => clock.setTimer(1_000, resolve));
      await lock?.release();
    }
  };
  const outcome = await runOperatorSeed(seed, (...call) => createApplication(...call, compete));
  if (outcome.ok && holders.size === 0) violation = "nobody got the lock";
  return violation === undefined ? outcome : { ok: false, violation, facts: outcome.facts };
}

/** Registers in an object store. Each release renames their field, with a migration. */
function createApplication(clock: Clock, release: number, compete: Compete): Application {
  const field = `value${release}`;
  const validate = (value: unknown): { value: Register } => ({
    value: { [field]: (value as Register)[field] },
  });
  const schema = { "~standard": { version: 1, vendor: "soak", validate } } as const;
  const migrations = Array.from({ length: release }, (_, from) => (old: unknown) => ({
    [`value${from + 1}`]: (old as Register)[`value${from}`],
  }));
  // Members of an earlier release report the objects that they cannot read.
  const onError = (): void => undefined;
  const store = createObjectStore({ kinds: { register: { schema, migrations } }, clock, onError });
  const options = { timeoutMs: 1_500 };
  return {
    stateMachine: store,
    connect(node) {
      store.connect(node);
      void compete(store, node, clock);
      return async ({ key, operation }) => {
        try {
          if (operation.kind === "write") {
            await store.update(
              (tx) => tx.put("register", key, { [field]: operation.value }),
              options,
            );
            return true;
          }
          const object = (await store.read(options)).get("register", key);
          return (object?.value as Register | undefined)?.[field] ?? "";
        } catch (error) {
          throw isStoreError(error) && error.code !== "unknown-outcome" ? refusal(error) : error;
        }
      };
    },
  };
}
