import type { Client, PinnedVolumeJson, StackDataJson } from "@waggle/client";
import { messageOf } from "../../../../apps/swarm-node/src/errors.ts";
import type { CliIo } from "../../../../apps/swarm-node/src/io/cli-io.ts";
import { oneLine, printWarnings, sizeText } from "../../../../apps/swarm-node/src/io/output.ts";
import { FILL_PROGRESS_MS } from "../../../../apps/swarm-node/src/limits.ts";

/** A volume to fill from a folder. */
export interface Fill {
  readonly name: string;
  /** Such as `./postgres`. */
  readonly shown: string;
  readonly node: NonNullable<StackDataJson["Node"]>;
  readonly bytes: number;
  readonly read: () => AsyncIterable<Uint8Array>;
}

/** Imports the folder, and waits until the volume has it. The import replaces nothing, and a failed one leaves no volume. */
export async function fillVolume(client: Client, fill: Fill, io: CliIo): Promise<void> {
  const { name, shown, node, bytes } = fill;
  const say = (text: string): void => io.err(`${oneLine(`${shown}: ${text}`)}\n`);
  // The client reports it only as a lost connection.
  let unreadable: unknown;
  async function* counted(): AsyncGenerator<Uint8Array> {
    let [sent, saidAtMs] = [0, performance.now()];
    try {
      for await (const part of fill.read()) {
        yield part;
        sent += part.length;
        if (performance.now() - saidAtMs < FILL_PROGRESS_MS) continue;
        saidAtMs = performance.now();
        say(`${sizeText(Math.min(sent, bytes))} of ${sizeText(bytes)}`);
      }
    } catch (error) {
      unreadable = error;
      throw error;
    }
  }
  say(`uploading ${sizeText(bytes)} to the volume ${name} on ${node.Hostname}`);
  try {
    const begun = await client.volumes.import(name, counted(), {
      node: node.ID,
      signal: io.signal,
    });
    printWarnings(begun.Warnings ?? [], io);
    await awaitImport(client, begun, io);
  } catch (cause) {
    const reason = io.signal.aborted ? "interrupted" : messageOf(unreadable ?? cause);
    throw new Error(
      `could not fill the volume ${name} from ${shown}: ${reason.replace(/[.\s]+$/, "")}. No service was changed. The next deployment tries again.`,
      { cause },
    );
  }
}

/** Prints each phase of the move, until it has ended. */
export async function awaitImport(
  client: Client,
  begun: PinnedVolumeJson,
  io: CliIo,
): Promise<void> {
  let shown = "";
  const onProgress = ({ Name, Move }: PinnedVolumeJson): void => {
    const copied = Move?.CopiedBytes ? `, ${sizeText(Move.CopiedBytes)}` : "";
    const line = `${Name}: ${Move?.Problem ?? Move?.Phase ?? ""}${copied}`;
    if (line !== shown) io.err(`${oneLine((shown = line))}\n`);
  };
  await client.volumes.waitForMove(begun, { onProgress, signal: io.signal });
}
