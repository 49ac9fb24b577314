import type { RaftJson } from "@waggle/engine-api";
import { orTimeout } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/errors.ts";
import { clientOf, RpcClient, type RpcConnection } from "../../peer/rpc/client.ts";
import { RAFT_CALLS } from "../manager-calls.ts";

/** Time for another manager to report on its Raft node. After it, it is listed without a report. */
const RAFT_REPORT_TIMEOUT_MS = 1_500;

/** The report of a manager, or why there is none. */
export interface RaftReportResult {
  readonly Raft: RaftJson | null;
  readonly Error: string;
}

/**
 * Fetches other managers' Raft reports. It uses dedicated connections, so that closing one never
 * interrupts a forwarded write.
 */
export class RaftReports {
  readonly #clients = new Map<number, RpcClient>();
  readonly #clock: Clock;
  readonly #dial: (raftId: number) => Promise<RpcConnection>;

  constructor(dial: (raftId: number) => Promise<RpcConnection>, clock: Clock) {
    this.#clock = clock;
    this.#dial = dial;
  }

  /** Fetches one manager's report. Never rejects. */
  async fetchReport(raftId: number): Promise<RaftReportResult> {
    const client = this.#clients.getOrInsertComputed(
      raftId,
      () => new RpcClient(() => this.#dial(raftId), this.#clock),
    );
    try {
      const calls = clientOf(RAFT_CALLS, (...call) => client.call(...call));
      // The timeout of a call does not include the time to connect.
      const report = await orTimeout(
        this.#clock,
        RAFT_REPORT_TIMEOUT_MS,
        calls.getRaftReport(null),
      );
      if (report !== "timeout") return { Raft: report, Error: "" };
      return { Raft: null, Error: `no answer within ${RAFT_REPORT_TIMEOUT_MS} ms` };
    } catch (error) {
      return { Raft: null, Error: messageOf(error) };
    }
  }

  /** Closes the connections to managers that are not in `raftIds`. */
  keepOnly(raftIds: readonly number[]): void {
    for (const [raftId, client] of this.#clients) {
      if (raftIds.includes(raftId)) continue;
      client.close();
      this.#clients.delete(raftId);
    }
  }
}
