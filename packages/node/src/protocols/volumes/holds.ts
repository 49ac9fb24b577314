// The conversations in which an export holds a copy on a node, and reads it. The node sends its
// results as standard output, and signs of progress as standard error.
import type { StoreHold } from "@waggle/swarm-state";
import { onAbort, type Progress } from "@waggle/swarm-state/internal";
import * as z from "zod";
import { decodeJson } from "../../peer/json.ts";
import type { Channel } from "../../peer/streams/channel.ts";
import type { OpenCall } from "../../peer/streams/open-call.ts";

const heldSchema = z.object({ atMs: z.number().optional() });

/** Keeps a hold until the connection ends, so that it cannot outlast its manager. */
export async function serveHold(
  channel: Channel,
  begin: (progress: Progress) => Promise<StoreHold>,
): Promise<void> {
  const hold = await begin(progressOf(channel));
  try {
    await channel.sendData(Buffer.from(JSON.stringify({ atMs: hold.atMs })));
    await new Promise<void>((resolve) => onAbort(channel.signal, resolve));
  } finally {
    await hold.release();
  }
}

/** Resolves when the node has the hold. Releasing it closes the connection. */
export async function awaitHold(
  opening: Promise<OpenCall<unknown>>,
  progress: Progress,
): Promise<StoreHold> {
  const call = await opening;
  const { channel } = call;
  try {
    for await (const data of resultsOf(call, progress)) {
      const { atMs } = decodeJson(data, heldSchema, "hold");
      const release = (): Promise<void> => {
        channel.close();
        return Promise.resolve();
      };
      return { atMs, release };
    }
    throw channel.errors.invalid();
  } catch (error) {
    channel.close();
    throw error;
  }
}

export async function sendArchive(
  channel: Channel,
  pack: (progress: Progress) => AsyncIterable<Uint8Array>,
): Promise<void> {
  for await (const data of pack(progressOf(channel))) await channel.sendData(data);
}

export async function* receiveArchive(
  open: () => Promise<OpenCall<unknown>>,
  progress: Progress,
): AsyncGenerator<Uint8Array> {
  const call = await open();
  try {
    yield* resultsOf(call, progress);
  } finally {
    call.channel.close();
  }
}

/** Fails at the end of the data unless the node confirms that they are complete. */
async function* resultsOf(call: OpenCall<unknown>, progress: Progress): AsyncGenerator<Uint8Array> {
  for await (const { stream, data } of call.channel.output()) {
    if (stream === "stdout") yield data;
    else progress();
  }
  await call.readResponse();
}

/** A lost connection also fails the call itself, so the error of a sign is of no interest. */
function progressOf(channel: Channel): Progress {
  return () => void channel.sendData(Uint8Array.of(0), "stderr").catch(() => undefined);
}
