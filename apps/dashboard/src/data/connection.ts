import { batch, signal } from "@preact/signals";
import { pageEndpoints } from "@waggle/node/internal/dashboard-endpoints";
import { LEADERLESS_MS_MAX, SILENCE_MS_MAX } from "../limits.ts";
import type { LiveMessage } from "@waggle/node/internal/dashboard";
import { token } from "../router.ts";
import { caller } from "./access.ts";
import { activity, addChanges } from "./activity.ts";
import { applyRows, beginState, completeState, setLeader } from "./apply.ts";
import { verifyManager, moveToAnotherManager } from "./failover.ts";
import { gossip, loads, managerReports } from "./measurements.ts";
import { readChunks, connection, RequestError, sendWithToken } from "./request.ts";
import { server } from "./swarm.ts";

/** Delay between attempts to connect. */
const RECONNECT_DELAY_MS = 300;

/** Why the manager refused the last stream. Empty if it did not. */
export const refusal = signal("");

let leaderSeenAtMs = 0;
let haveRightsChanged = false;

/**
 * Follows the swarm until the token is refused. If the manager stops, the page continues at another
 * one.
 */
export async function stayConnected(): Promise<void> {
  if (token() === "") connection.value = "refused";
  while (connection.value !== "refused") {
    await untilVisible();
    const known = server.value;
    const isVerified =
      known === undefined || (await verifyManager(location.origin, known)) !== undefined;
    if (isVerified) await follow();
    else {
      connection.value = "lost";
      await moveToAnotherManager({ needsLeader: false });
    }
    await new Promise((resolve) => setTimeout(resolve, RECONNECT_DELAY_MS));
  }
}

/**
 * Waits until the tab is visible. Hidden tabs disconnect, because a browser opens only six
 * connections per server.
 */
async function untilVisible(): Promise<void> {
  while (document.hidden) {
    await new Promise((resolve) =>
      document.addEventListener("visibilitychange", resolve, { once: true }),
    );
  }
}

/** Resolves when the stream has ended. */
async function follow(): Promise<void> {
  const ended = new AbortController();
  const end = (): void => ended.abort();
  document.addEventListener("visibilitychange", end, { signal: ended.signal });
  let silence = setTimeout(end, SILENCE_MS_MAX);
  let isRefused = false;
  try {
    for await (const message of readMessages(
      await sendWithToken(pageEndpoints.streamState.path, { signal: ended.signal }),
    )) {
      clearTimeout(silence);
      silence = setTimeout(end, SILENCE_MS_MAX);
      isRefused = message.type === "expired";
      batch(() => receive(message));
    }
  } catch (error) {
    refusal.value = error instanceof RequestError ? error.message : "";
    isRefused ||= error instanceof RequestError && error.status === 401;
  }
  clearTimeout(silence);
  end();
  if (isRefused) connection.value = "refused";
  else connection.value = document.hidden ? "paused" : "lost";
}

/**
 * Parses server-sent events. `EventSource` is unsuitable because it cannot send the token in a
 * header.
 */
async function* readMessages(response: Response): AsyncGenerator<LiveMessage> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of readChunks(response)) {
    const events = (rest + decoder.decode(chunk, { stream: true })).split("\n\n");
    rest = events.pop() ?? "";
    for (const event of events) yield JSON.parse(event.slice("data: ".length)) as LiveMessage;
  }
}

function receive(message: LiveMessage): void {
  switch (message.type) {
    case "hello":
      server.value = message;
      haveRightsChanged ||= JSON.stringify(caller.value) !== JSON.stringify(message.caller);
      caller.value = message.caller;
      refusal.value = "";
      leaderSeenAtMs = performance.now();
      beginState();
      break;
    case "rows":
      applyRows(message);
      break;
    case "complete":
      completeState();
      // The manager sends those again that the user still sees.
      if (haveRightsChanged) activity.value = [];
      haveRightsChanged = false;
      connection.value = "live";
      break;
    case "changes":
      addChanges(message.changes);
      break;
    case "leader":
      setLeader(message.nodeId);
      if (message.nodeId !== "") leaderSeenAtMs = performance.now();
      // This manager may be cut off from the others.
      else if (performance.now() - leaderSeenAtMs > LEADERLESS_MS_MAX) {
        void moveToAnotherManager({ needsLeader: true });
      }
      break;
    case "load":
      loads.value = new Map(message.Nodes.map((load) => [load.NodeID, load]));
      break;
    case "managers":
      managerReports.value = message.Managers;
      break;
    case "gossip":
      gossip.value = message;
      break;
    case "expired":
      break;
  }
}
