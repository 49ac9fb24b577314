import { setTimeout as delay } from "node:timers/promises";
import type { Client } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { renderLines } from "../../io/output.ts";

const POLL_MS = 1_000;

/** Removes a stack, and shows which of its services wait for others to stop. */
export async function removeStack(client: Client, name: string, io: CliIo): Promise<void> {
  const over = new AbortController();
  // The removal reports its own errors.
  const shown = showWaiting(client, name, io, over.signal).catch(() => undefined);
  try {
    await client.stacks.remove(name, { signal: io.signal });
  } finally {
    over.abort();
    await shown;
  }
}

async function showWaiting(
  client: Client,
  name: string,
  io: CliIo,
  signal: AbortSignal,
): Promise<void> {
  const shown = new Set<string>();
  for (;;) {
    await delay(POLL_MS, undefined, { signal });
    const { Removing, Services } = await client.stacks.inspect(name, { signal });
    const news = Services.filter(({ Name }) => Removing === true && !shown.has(Name));
    for (const { Name } of news) shown.add(Name);
    if (news.length > 0) io.err(renderLines(news.map(({ Name, Message }) => `${Name} ${Message}`)));
  }
}
