import { integer, record } from "@waggle/swarm-state/schema";

/** The position in the raw output, and the size of the log at that position. */
export interface CollectorState {
  readonly offsets: { readonly stdout: number; readonly stderr: number };
  readonly logBytes: number;
}

const size = integer(0);
const schema = record<CollectorState>({
  offsets: record({ stdout: size, stderr: size }),
  logBytes: size,
});

/** Parses a saved state. If it is malformed, returns the initial one. */
export function parseCollectorState(text: string): CollectorState {
  try {
    return schema.read(JSON.parse(text), "");
  } catch {
    return { offsets: { stdout: 0, stderr: 0 }, logBytes: 0 };
  }
}
