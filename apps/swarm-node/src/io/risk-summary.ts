import type { Client } from "@waggle/client";
import type { CliIo } from "./cli-io.ts";
import { counted, describeError, oneLine } from "./output.ts";

/** How long another command waits for the risks of its stack. */
const RISKS_TIMEOUT_MS = 10_000;

/**
 * Prints one line to standard error if the stack has risks that it has not accepted. Never rejects,
 * because the command that calls it has done its work.
 * @param known - The codes of earlier risks. If there is no other, it prints nothing.
 */
export async function printRiskSummary(
  client: Pick<Client, "status">,
  stack: string,
  io: Pick<CliIo, "err" | "signal">,
  known: readonly string[] = [],
): Promise<void> {
  const more = `See \`swarm-node status ${stack}\`.`;
  try {
    const codes = await readRiskCodes(client, stack, io);
    if (codes.every((code) => known.includes(code))) return;
    io.err(
      `${stack} has ${counted(codes.length, "risk")}: ${oneLine(codes.join(", "))}. ${more}\n`,
    );
  } catch (error) {
    if (io.signal.aborted) return;
    io.err(`The risks of ${stack} are unknown (${oneLine(describeError(error))}). ${more}\n`);
  }
}

/** The codes of the risks that the stack has not accepted. */
export async function readRiskCodes(
  client: Pick<Client, "status">,
  stack: string,
  io: Pick<CliIo, "signal">,
): Promise<string[]> {
  const signal = AbortSignal.any([io.signal, AbortSignal.timeout(RISKS_TIMEOUT_MS)]);
  const { Risks: risks } = await client.status({ stack, signal });
  return [...new Set(risks.map(({ Code }) => Code))];
}
