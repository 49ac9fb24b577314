import { stripVTControlCharacters } from "node:util";
import type { Client } from "@waggle/client";
import { mapLimited } from "@waggle/client/internal";
import { messageOf } from "../errors.ts";
import { renderLines } from "../io/output.ts";
import { PAGE_LOG_CHARS_MAX, REACH_RESPONSE_TIMEOUT_MS, REACH_CONCURRENCY } from "../limits.ts";
import { type AddressResult, isServerError } from "./addresses.ts";

/** The number of log lines that `deploy` shows for a failing task. */
const PAGE_LOG_LINES = 15;

/**
 * Reports the server errors that have failed no deployment, such as those of a first release.
 * Some applications name the cause only on their page, and others only in their output.
 */
export async function describeServerErrors(
  client: Client,
  addresses: readonly AddressResult[],
): Promise<string> {
  const failed = addresses.filter(isServerError);
  const names = [...new Set(failed.map(({ service }) => service))];
  const lines = await mapLimited(names, REACH_CONCURRENCY, async (name) => [
    ...failed
      .filter(({ service }) => service === name)
      .map(({ url, problem }) => `Warning: ${name} fails at ${url} with ${problem}`),
    ...(await readLastOutput(client, name)),
    `  It may still be starting. Only a deployment that breaks a working page is rolled back. See \`swarm-node service logs --tail 50 ${name}\`.`,
  ]);
  return renderLines(lines.flat());
}

/**
 * The last log lines of one running task. The service's log would also include tasks of earlier
 * revisions.
 */
async function readLastOutput({ tasks }: Client, service: string): Promise<string[]> {
  const signal = AbortSignal.timeout(REACH_RESPONSE_TIMEOUT_MS);
  const lines: string[] = [];
  try {
    const [task] = await tasks.list({ filters: { service, "desired-state": "running" }, signal });
    if (task === undefined) return [];
    const options = { tail: PAGE_LOG_LINES, masked: true, signal };
    for await (const { text } of tasks.logs(task.ID, options)) {
      lines.push(`    ${stripVTControlCharacters(text).trimEnd().slice(0, PAGE_LOG_CHARS_MAX)}`);
    }
  } catch (error) {
    return [`  Its output could not be read: ${messageOf(error)}`];
  }
  return lines.length === 0 ? [] : ["  The last output of one of its tasks:", ...lines];
}
