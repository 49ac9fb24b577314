import type { MapInput, RegisterOutput } from "@waggle/simkit";
import { type Clock, type RaftNode, RaftNodeError, type StateMachine } from "../../../src/index.ts";
import { plainEntry } from "../../../src/sessions/index.ts";
import { encodeWrite, KeyValueMachine } from "../key-value-machine.ts";

/** The program that runs on each member: a map of registers. */
export interface Application {
  readonly stateMachine: StateMachine;
  /** Returns the function that serves clients. Its errors are those of Raft, or {@link refusal}. */
  connect(node: RaftNode): (input: MapInput) => Promise<RegisterOutput>;
}

/** Creates the program of one process. The operator raises `release`, one member at a time. */
export type CreateApplication = (clock: Clock, release: number) => Application;

/** Marks an error of an application as one after which the call has had no effect. */
export function refusal(cause: unknown): Error {
  return new RaftNodeError("aborted", "the application refused the call", { cause });
}

export const createKeyValueApplication: CreateApplication = () => {
  const stateMachine = new KeyValueMachine(() => Promise.resolve());
  return {
    stateMachine,
    connect: (node) => async (input) => {
      const options = { timeoutMs: 1_500 };
      if (input.operation.kind === "read") {
        await node.read(options);
        return stateMachine.get(input.key);
      }
      const { result } = await node.submit(plainEntry(encodeWrite({ name: "", input })), options);
      return result as boolean;
    },
  };
};
