import type { IncomingMessage } from "node:http";
import { ENGINE_ANSWER_BYTES_MAX } from "../limits.ts";

/** The text of an answer as it arrives, in pieces that end with `separator`. The last one has the rest. */
export async function* wholeParts(
  answer: IncomingMessage,
  separator: string,
): AsyncGenerator<string> {
  let rest = "";
  for await (const chunk of answer.setEncoding("utf8")) {
    const received = rest + (chunk as string);
    const end = received.lastIndexOf(separator) + 1;
    rest = received.slice(end);
    if (rest.length > ENGINE_ANSWER_BYTES_MAX) throw new Error("a part of the answer is too large");
    if (end > 0) yield received.slice(0, end);
  }
  if (rest !== "") yield rest;
}
