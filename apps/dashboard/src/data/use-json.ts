import { useEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../format.ts";
import { RELOAD_DELAY_MS } from "../limits.ts";
import { connection, getJson, RequestError } from "./request.ts";

export interface Loaded<T> {
  /** The last answer. It stays while the next one is read. */
  readonly data?: T | undefined;
  readonly error?: string | undefined;
}

/** Reads JSON from the manager, one request at a time. Reads again when `revision` changes. */
export function useJson<T>(path: string, revision: number | string = 0): Loaded<T> {
  const [state, setState] = useState<Loaded<T> & { readonly path?: string }>({});
  const wanted = useRef(revision);
  const wake = useRef<(() => void) | undefined>(undefined);
  const isLive = connection.value === "live";
  useEffect(() => {
    wanted.current = revision;
    wake.current?.();
  }, [revision]);
  useEffect(() => {
    let isActive = isLive;
    const keep = (loaded: Loaded<T>): void => {
      if (isActive) setState({ ...loaded, path });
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
  return state.path === path ? state : {};
}

/** `mayPass`: the error may be gone at the next attempt, for example after an election. */
async function load<T>(path: string): Promise<Loaded<T> & { readonly mayPass: boolean }> {
  try {
    return { data: await getJson<T>(path), mayPass: false };
  } catch (error) {
    return {
      error: messageOf(error),
      mayPass: !(error instanceof RequestError && error.status === 404),
    };
  }
}
