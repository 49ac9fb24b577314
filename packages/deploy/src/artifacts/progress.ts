/** How often the upload of a layer or of a volume reports its progress. */
const UPLOAD_PROGRESS_MS = 2_000;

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
