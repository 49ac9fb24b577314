import { setImmediate as nextTurn } from "node:timers/promises";
import { METRICS_TURN_MS } from "./limits.ts";
import type { Family, Sample } from "../base/registry.ts";

export const CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

/** Prometheus' text format, in pieces. The event loop gets a turn after each: a swarm can have many thousand services. */
export async function* writeMetrics(families: Iterable<Family>): AsyncGenerator<string> {
  let piece = "";
  let endsAtMs = performance.now() + METRICS_TURN_MS;
  for (const line of linesOf(families)) {
    piece += line;
    if (performance.now() < endsAtMs) continue;
    yield piece;
    await nextTurn();
    piece = "";
    endsAtMs = performance.now() + METRICS_TURN_MS;
  }
  yield piece;
}

function* linesOf(families: Iterable<Family>): Generator<string> {
  for (const family of families) {
    // Dashboards for any program expect the standard names of `process_…`.
    const name = family.name.startsWith("process_") ? family.name : `waggle_${family.name}`;
    yield `# HELP ${name} ${family.help}\n# TYPE ${name} ${family.type}\n`;
    for (const sample of family.samples()) yield lineOf(name, sample);
  }
}

function lineOf(name: string, { suffix = "", labels = {}, value }: Sample): string {
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
  return `${name}${suffix}${pairs.length === 0 ? "" : `{${pairs.join(",")}}`} ${value}\n`;
}

function escaped(text: string): string {
  return text.replaceAll(/["\\\n]/g, (found) => (found === "\n" ? String.raw`\n` : `\\${found}`));
}
