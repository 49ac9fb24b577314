import { parseAddress } from "@waggle/transport";
import { codeOf, messageOf } from "../base/errors.ts";
import { tlsDialer } from "../protocols/join/dialer.ts";
import { decodeJoinMessage, encodeJoinMessage } from "../protocols/join/messages.ts";
import { isTls } from "../protocols/join/token-proof.ts";
import { DOCTOR_ANSWER_MS } from "../protocols/limits.ts";
import { systemNetwork } from "./network.ts";

/** The result of asking a manager which swarm it belongs to. */
export type ManagerProbe = { readonly address: string } & (
  | { readonly type: "no-connection" | "no-answer"; readonly error: string }
  | {
      readonly type: "answered";
      readonly roundTripMs: number;
      /**
       * How far this machine's clock is ahead of the manager's. The error is at most half the round
       * trip.
       */
      readonly aheadMs: number;
      /** Its root certificate and its own chain, as PEM. Neither is verified. */
      readonly root: string;
      readonly chain: string;
    }
);

/**
 * Sends the first message of the join protocol, which needs no certificate and no token. So it
 * works without a node.
 */
export async function probeManager(address: string): Promise<ManagerProbe> {
  const to = parseAddress(address);
  const error = await systemNetwork.probe(to).then(() => undefined, codeOf);
  if (error !== undefined) return { address, type: "no-connection", error };
  const dialer = tlsDialer(systemNetwork);
  const signal = AbortSignal.timeout(DOCTOR_ANSWER_MS);
  try {
    const connection = await dialer.dial(to, signal);
    signal.addEventListener("abort", () => connection.destroy(), { once: true });
    const sentAtMs = performance.now();
    await connection.send(encodeJoinMessage({ type: "identify" }));
    for await (const frame of connection.frames) {
      const roundTripMs = performance.now() - sentAtMs;
      const answer = decodeJoinMessage(frame);
      if (answer.type !== "identity" || answer.nowMs === undefined || !isTls(connection)) break;
      const aheadMs = Date.now() - roundTripMs / 2 - answer.nowMs;
      const { root = "" } = answer;
      return {
        address,
        type: "answered",
        roundTripMs,
        aheadMs,
        root,
        chain: connection.peer.chain.join(""),
      };
    }
    return { address, type: "no-answer", error: "it did not name its swarm" };
  } catch (cause) {
    return { address, type: "no-answer", error: messageOf(cause) };
  } finally {
    await dialer.close();
  }
}
