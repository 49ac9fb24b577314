import type { SequentialModel } from "@waggle/simkit";

/** A request to `examples/locks`. `text` is the value of a config, or the owner of a lock. */
export interface Input {
  readonly method: "GET" | "PUT" | "DELETE";
  readonly path: string;
  readonly text: string;
  /**
   * For a compare-and-set: an earlier read. No value is written twice, so the value stands for its
   * version.
   */
  readonly expected?: { readonly text: string; readonly version: number } | undefined;
}

export interface Output {
  readonly status: number;
  readonly value?: string | { readonly owner: string };
  readonly version?: number;
  readonly token?: number;
  readonly deleted?: boolean;
}

/** `text` is empty if the object does not exist. `token` is the last one that a client got. */
interface State {
  readonly text: string;
  readonly token: number;
}

/** The service on a single machine, with locks that do not expire. */
export const locksModel: SequentialModel<State, Input, Output> = {
  initial: { text: "", token: 0 },
  partition: ({ path }) => path,
  fingerprint: ({ text, token }) => `${text} ${token}`,
  step(state, { method, path, text, expected }, output) {
    if (method === "GET") {
      const seen = typeof output?.value === "object" ? output.value.owner : (output?.value ?? "");
      return seen === state.text ? state : undefined;
    }
    const isAllowed = path.startsWith("/locks/")
      ? ["", text].includes(state.text)
      : (expected ?? state).text === state.text;
    if (output !== undefined && output.status !== (isAllowed ? 200 : 409)) return undefined;
    if (!isAllowed) return state;
    if (method === "DELETE") {
      return output?.deleted === (state.text === "") ? undefined : { ...state, text: "" };
    }
    if (output?.token === undefined) return { ...state, text };
    const least = state.text === "" ? state.token + 1 : state.token;
    return output.token >= least ? { text, token: output.token } : undefined;
  },
};
