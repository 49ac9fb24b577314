import type { CopyRequest, CopyResult, Node } from "@waggle/swarm-state";
import { deserializeError, hostnameOf } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import type { StreamClient } from "../../peer/streams/client.ts";
import type { OpenCall } from "../../peer/streams/open-call.ts";
import { type OFFER_CALLS, ticketMessage } from "./direct-calls.ts";

/** The first `peerVersion` that serves `volume-offers/1`. */
const OFFERS_SINCE = 2;

export interface DirectCopy {
  readonly source: Node;
  readonly target: Node;
  readonly offersOf: (node: Node) => StreamClient<typeof OFFER_CALLS>;
  readonly clock: Pick<Clock, "awake">;
}

/** Implements `VolumeAccess.copyFrom`. */
export async function copyDirectly(
  { source, target, offersOf, clock }: DirectCopy,
  { base, ...copy }: CopyRequest & { readonly base: string },
  progress: (bytes: number) => void,
): Promise<CopyResult | undefined> {
  const address = source.description?.address;
  if (address === undefined || ![source, target].every(servesOffers)) return undefined;
  const startMs = clock.awake();
  using calls = new DisposableStack();
  const close = ({ channel }: OpenCall<unknown>): void => channel.close();

  const offer = calls.adopt(
    await offersOf(source).open({ type: "offer", copy: { ...copy, base }, targetId: target.id }),
    close,
  );
  const { ticket } = await offer.nextMessage(ticketMessage);
  const nowMs = copy.nowMs === undefined ? undefined : copy.nowMs + clock.awake() - startMs;
  const request = { ticket, copy: { ...copy, nowMs }, source: { id: source.id, address } };
  const fetch = calls.adopt(await offersOf(target).open({ type: "fetch", ...request }), close);

  let reported = 0;
  for await (const frame of fetch.channel.bytes()) {
    const bytes = Number(Buffer.from(frame).toString());
    progress(bytes - reported);
    reported = bytes;
  }
  const answer = await fetch.readResponse();
  switch (answer.outcome) {
    case "unreachable":
      return undefined;
    case "source-failed":
      throw deserializeError(answer.failure, { id: source.id, hostname: hostnameOf(source) });
    case "copied":
      progress(answer.bytes - reported);
      return answer.result;
  }
}

function servesOffers({ description }: Node): boolean {
  return (description?.peerVersion ?? 0) >= OFFERS_SINCE;
}
