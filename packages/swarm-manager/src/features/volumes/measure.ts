import type { DataFacts, Node } from "@waggle/swarm-state";
import { withDeadline } from "@waggle/swarm-state/internal";
import type { Clock } from "../../clock.ts";
import type { OpenData } from "../../ports/volumes.ts";
import { CONCURRENT_MEASUREMENTS_MAX } from "./limits.ts";

/** Timeout for a node to measure a volume or path. After it, the content counts as unknown. */
const MEASURE_TIMEOUT_MS = 4_000;
/** After this time, a plan or a list queries no further node. */
const MEASURE_BUDGET_MS = 4_000;

/** The dependencies for measuring data on nodes. Unless both fields are set, no node is queried. */
export interface MeasureContext {
  readonly openData?: OpenData | undefined;
  readonly clock?: Clock | undefined;
}

/** A volume or an absolute path on one node. */
export interface MeasureRequest {
  readonly node: Node;
  readonly place: string;
}

export type MeasureResult = DataFacts | "missing" | "unknown";

/**
 * Measures these volumes and paths on their nodes. Takes a few seconds at most, and never rejects.
 */
export async function measureData<T extends MeasureRequest>(
  { openData, clock }: MeasureContext,
  requests: readonly T[],
): Promise<(T & { answer: MeasureResult })[]> {
  const answers = new Map<string, MeasureResult>();
  const keyOf = ({ node, place }: MeasureRequest): string => `${node.id}/${place}`;
  const endMs = (clock?.now() ?? 0) + MEASURE_BUDGET_MS;
  // All loops read from this one iterator, so each request is sent once.
  const remaining = requests.values();
  const measureRemaining = async (): Promise<void> => {
    for (const { node, place } of remaining) {
      if (openData === undefined || clock === undefined || clock.now() > endMs) return;
      const key = keyOf({ node, place });
      // The replicas of a service ask for the same path.
      if (node.status.state !== "ready" || answers.has(key)) continue;
      answers.set(key, "unknown");
      try {
        const facts = await withDeadline(clock, MEASURE_TIMEOUT_MS, async (signal) =>
          openData(node, signal).measure(place),
        );
        answers.set(key, facts ?? "missing");
      } catch {
        // The result stays unknown.
      }
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_MEASUREMENTS_MAX }, measureRemaining));
  return requests.map((question) => ({
    ...question,
    answer: answers.get(keyOf(question)) ?? "unknown",
  }));
}

/** Whether the volume or path is known to have no files. */
export function isEmpty(answer: MeasureResult): boolean {
  return answer === "missing" || (answer !== "unknown" && answer.isEmpty === true);
}

export function bytesOf(answer: MeasureResult | undefined): number | undefined {
  return typeof answer === "object" ? answer.bytes : undefined;
}
