import { UPLOAD_PROGRESS_MS } from "../limits.ts";

/** Yields `content` unchanged, and periodically reports how many bytes were consumed. */
export async function* withProgress(
  content: AsyncIterable<Uint8Array>,
  report: (bytes: number) => void,
): AsyncGenerator<Uint8Array> {
  let [taken, reportedAtMs] = [0, performance.now()];
  for await (const part of content) {
    yield part;
    taken += part.length;
    if (performance.now() - reportedAtMs < UPLOAD_PROGRESS_MS) continue;
    reportedAtMs = performance.now();
    report(taken);
  }
}
