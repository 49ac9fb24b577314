import { useEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../format.ts";
import type { JsonUrl } from "./endpoints.ts";
import { connection, getJson, RequestError } from "./request.ts";
import { leaderId } from "./swarm.ts";

/** Shortest time between two reads of the same details, such as an explanation. */
const RELOAD_DELAY_MS = 1_000;

/** The error while the Engine API cannot respond. */
export const NEEDS_LEADER = "This is shown when the swarm has a leader.";

export interface LoadResult<T> {
  /** The last response. It is kept while reloading, and during transient errors. */
  readonly data?: T | undefined;
  readonly error?: string | undefined;
}

/** Reads JSON from the manager, one request at a time. Reads again when `revision` changes. */
export function useJson<T>(path: JsonUrl<T>, revision: number | string = 0): LoadResult<T> {
  const [state, setState] = useState<LoadResult<T> & { readonly path?: string }>({});
  const wanted = useRef(revision);
  const wake = useRef<(() => void) | undefined>(undefined);
  // Requests that wait for a leader would occupy the few connections of the browser.
  const lacksLeader = path.startsWith("/api/") && leaderId.value === "";
  const isLive = connection.value === "live" && !lacksLeader;
  useEffect(() => {
    wanted.current = revision;
    wake.current?.();
  }, [revision]);
  useEffect(() => {
    let isActive = isLive;
    const keep = (loaded: LoadResult<T> & { readonly mayPass: boolean }): void => {
      if (!isActive) return;
      setState((last) => ({
        ...(last.path === path && loaded.mayPass && { data: last.data }),
        ...loaded,
        path,
      }));
    };
    void (async () => {
      while (isActive) {
        const read = wanted.current;
        const loaded = await load<T>(path);
        keep(loaded);
        await new Promise((resolve) => setTimeout(resolve, RELOAD_DELAY_MS));
        const isCurrent = read === wanted.current && !loaded.mayPass;
        if (isCurrent && (isActive as boolean)) {
          await new Promise<void>((resolve) => (wake.current = resolve));
        }
      }
    })();
    return () => {
      isActive = false;
    };
  }, [path, isLive]);
  if (state.path === path) return state;
  return lacksLeader ? { error: NEEDS_LEADER } : {};
}

/** Fetches JSON, and reports whether an error is transient, for example during an election. */
async function load<T>(path: string): Promise<LoadResult<T> & { readonly mayPass: boolean }> {
  try {
    return { data: await getJson<T>(path), mayPass: false };
  } catch (error) {
    return {
      error: messageOf(error),
      mayPass: !(error instanceof RequestError && error.status >= 400 && error.status < 500),
    };
  }
}
