import { createObjectStore, isStoreError } from "@waggle/swarm-state/store";
import {
  type CreateApplication,
  refusal,
} from "../../packages/raft/test/simulation/operator/application.ts";

type Register = Readonly<Record<string, string | undefined>>;

/** Registers in an object store. Each release renames their field, with a migration. */
export const createStoreApplication: CreateApplication = (clock, release) => {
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
};
