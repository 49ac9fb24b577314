import { logIndex, type NodeId, type RaftCore, term } from "@waggle/raft-core";
import type { EventHub } from "../../events.ts";
import type { Identity } from "../../identity/identity.ts";
import { encodeJson } from "../../internal/json.ts";
import { REPORT_INTERVAL_MS } from "../../limits.ts";
import type { PeerLinks } from "../../network/links.ts";
import type { PeerReport, ReportExchange } from "../../network/report.ts";
import type { ResolvedOptions } from "../../options.ts";
import type { LogPosition } from "../../recovery.ts";
import { EMPTY_STATE_INDEX } from "../apply/applier.ts";
import type { Leadership } from "../base/leadership.ts";
import type { MemberFormats } from "./member-formats.ts";
import type { ReplicaState } from "../base/state.ts";
import type { StateCheck } from "./state-check.ts";
import type { Monitor } from "../base/monitor.ts";

/** Dependencies of {@link Reports}. */
export interface ReportsDependencies {
  readonly options: Pick<ResolvedOptions, "clock" | "soon">;
  readonly state: ReplicaState;
  readonly core: RaftCore;
  readonly events: EventHub;
  readonly formats: MemberFormats;
  readonly identity: Identity;
  readonly leadership: Leadership;
  readonly links: PeerLinks;
  readonly commits: { readonly membersAt: LogPosition };
}

/** Builds this member's report, and passes on the parts of its peers' reports. */
export class Reports implements Monitor, ReportExchange {
  readonly #replica: ReportsDependencies;
  readonly #stateCheck: StateCheck;
  #current: Uint8Array = new Uint8Array(0);
  #builtAtMs = -Infinity;
  #isPushDue = false;
  #hasGreeted = false;
  /** The latest membership change that a peer knows to be committed. */
  #membersAt: LogPosition = { index: 0, term: 0 };

  constructor(replica: ReportsDependencies, stateCheck: StateCheck) {
    this.#replica = replica;
    this.#stateCheck = stateCheck;
  }

  get current(): Uint8Array {
    const { options, state } = this.#replica;
    const isStale = options.clock.now() - this.#builtAtMs >= REPORT_INTERVAL_MS;
    if (isStale && state === "running") this.#build();
    return this.#current;
  }

  get groupId(): string | undefined {
    return this.#replica.identity.record.groupId;
  }

  start(): void {
    this.#replica.events.subscribe(({ type }) => {
      if (type === "role" || type === "members") this.push();
    });
  }

  admits(peer: NodeId, report: PeerReport): boolean {
    return this.#replica.identity.admits(peer, report);
  }

  receive(peer: NodeId, report: PeerReport): boolean {
    const { formats, identity, state } = this.#replica;
    if (state !== "running" || !identity.receive(peer, report)) return false;
    this.#stateCheck.receive(peer, report.stateCheck);
    formats.receive(peer, report);
    if (report.membersAt.index > this.#membersAt.index && identity.trusts(peer, report)) {
      this.#membersAt = report.membersAt;
    }
    return true;
  }

  /**
   * Refreshes the report and sends it in this iteration of the main loop, even if there is no other
   * message.
   */
  push(): void {
    this.#builtAtMs = -Infinity;
    if (this.#isPushDue) return;
    this.#isPushDue = true;
    this.#replica.options.soon(() => {
      this.#isPushDue = false;
      if (this.#replica.state === "running") this.#replica.links.sendReport(this.current);
    });
  }

  tick(nowMs: number): void {
    const { core, identity, leadership, links } = this.#replica;
    identity.foreignPeers.tick();
    if (nowMs - this.#builtAtMs >= REPORT_INTERVAL_MS) this.#build();
    if (leadership.leader !== undefined) return;
    // A member that has missed the commit of a change would ask the old voters forever.
    core.learnCommit(logIndex(this.#membersAt.index), term(this.#membersAt.term));
    // A founder with an empty log may have been wiped. Contact the other voters once, so that any
    // that remember its log can stop it before it helps to elect a leader.
    const { lastIndex, confState } = core.status();
    if (this.#hasGreeted || lastIndex !== EMPTY_STATE_INDEX) return;
    this.#hasGreeted = true;
    for (const id of confState.voters) if (id !== core.id) links.probeMembership(id);
  }

  #build(): void {
    const { core, formats, identity, commits, options } = this.#replica;
    const status = core.status();
    formats.save();
    const report: PeerReport = {
      term: status.term,
      isLeader: status.role === "leader",
      isPersistent: identity.isPersistent,
      record: identity.refresh(),
      membersAt: commits.membersAt,
      stateCheck: this.#stateCheck.report(),
      formats: formats.report(),
    };
    const bytes = encodeJson(report);
    if (Buffer.compare(bytes, this.#current) !== 0) this.#current = bytes;
    this.#builtAtMs = options.clock.now();
  }
}
