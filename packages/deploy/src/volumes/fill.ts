import type { PinnedVolumeJson } from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import { withProgress } from "../artifacts/progress.ts";
import type { Deployment } from "../deployment.ts";
import { DeployError } from "../errors.ts";
import type { VolumeFill } from "../events.ts";

/**
 * Imports the archive of a folder, and waits until the volume has it. The import replaces nothing,
 * and a failed one leaves no volume.
 */
export async function fillVolume(
  deployment: Deployment,
  fill: VolumeFill,
  archive: AsyncIterable<Uint8Array>,
): Promise<void> {
  const { client, signal, emit } = deployment;
  const { name, shown } = fill.folder;
  // Keep the archive's read error, because the client reports it only as a lost connection.
  let unreadable: unknown;
  async function* counted(): AsyncGenerator<Uint8Array> {
    try {
      yield* withProgress(archive, (sent) =>
        emit({ type: "fill-progress", fill, sentBytes: Math.min(sent, fill.bytes) }),
      );
    } catch (error) {
      unreadable = error;
      throw error;
    }
  }
  emit({ type: "filling", fill });
  try {
    const begun = await client.volumes.import(name, counted(), { node: fill.node.ID, signal });
    for (const message of begun.Warnings ?? []) emit({ type: "warning", message });
    await awaitImport(deployment, begun);
  } catch (cause) {
    const reason = signal.aborted ? "interrupted" : messageOf(unreadable ?? cause);
    const message = `could not fill the volume ${name} from ${shown}: ${reason.replace(/[.\s]+$/, "")}. No service was changed. The next deployment tries again.`;
    throw new DeployError(signal.aborted ? "aborted" : "fill-failed", message, { cause });
  }
}

/** Reports the state of an import until it has ended. */
export async function awaitImport(deployment: Deployment, begun: PinnedVolumeJson): Promise<void> {
  const { client, signal, emit } = deployment;
  const onProgress = (volume: PinnedVolumeJson): void => emit({ type: "importing", volume });
  await client.volumes.waitForMove(begun, { onProgress, signal });
}
