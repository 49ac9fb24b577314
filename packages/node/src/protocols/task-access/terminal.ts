import type { CommandStreams, TerminalSize } from "@waggle/swarm-state";
import * as z from "zod";
import type { Channel } from "../../peer/streams/channel.ts";
import type { OpenCall } from "../../peer/streams/open-call.ts";

/*
 * The conversation of `exec` and `attach`:
 *
 *   node → manager   the message `started`; then the output
 *   manager → node   after `started`, the input, and any number of messages with a size of the terminal
 */

export const terminalSize: z.ZodType<TerminalSize> = z.object({
  rows: z.number().int().min(0).max(0xffff),
  columns: z.number().int().min(0).max(0xffff),
});

export const startedMessage: z.ZodType<{ type: "started" }> = z.object({
  type: z.literal("started"),
});

/**
 * The manager's side. Resolves when the command has started. Without `input`, the manager sends no
 * data.
 */
export async function joinTerminal(
  call: OpenCall<unknown>,
  input: AsyncIterable<Uint8Array> | undefined,
): Promise<CommandStreams> {
  const { channel } = call;
  await call.nextMessage(startedMessage);
  if (input !== undefined) call.upload(input).catch(() => channel.close());
  return {
    output: channel.output(),
    resize: (size) => {
      channel.sendMessage(size);
      return Promise.resolve();
    },
  };
}

/** The node's side. Resolves when the output has ended. */
export async function serveTerminal(channel: Channel, streams: CommandStreams): Promise<void> {
  channel.sendMessage({ type: "started" } satisfies z.output<typeof startedMessage>);
  followSizes(channel, streams).catch(() => channel.close());
  for await (const { stream, data } of streams.output) await channel.sendData(data, stream);
}

/**
 * Applies terminal resizes. They arrive quickly while a window is dragged, so superseded ones are
 * skipped.
 */
async function followSizes(channel: Channel, streams: CommandStreams): Promise<never> {
  let latest: TerminalSize | undefined;
  let resizing: Promise<void> = Promise.resolve();
  for (;;) {
    const size = await channel.nextMessage(terminalSize);
    latest = size;
    resizing = resizing
      .then(() => (size === latest ? streams.resize(size) : undefined))
      .catch(() => undefined);
  }
}
