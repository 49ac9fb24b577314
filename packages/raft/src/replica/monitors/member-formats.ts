import type { ConfState, NodeId, RaftCore } from "@waggle/raft-core";
import { RaftNodeError } from "../../errors.ts";
import type { EventHub } from "../../events.ts";
import type { Identity } from "../../identity/identity.ts";
import { INBOUND_CONNECTIONS_MAX } from "../../limits.ts";
import type { PeerReport } from "../../network/report.ts";
import type { ResolvedOptions } from "../../options.ts";
import { FIRST_FORMAT, type MemberFormat } from "../../state-machine.ts";
import { EMPTY_STATE_INDEX } from "../apply/applier.ts";
import {
  type FormatObservation,
  type FormatReport,
  readFormatReport,
  readStoredFormats,
  supersedes,
} from "./format-report.ts";
import { membersOf } from "../base/members.ts";
import type { Monitor } from "../base/monitor.ts";

/** Dependencies of {@link MemberFormats}. */
export interface MemberFormatsDependencies {
  readonly options: Pick<ResolvedOptions, "stateMachine" | "electionTicks">;
  readonly core: Pick<RaftCore, "id" | "status">;
  readonly confState: ConfState;
  readonly events: Pick<EventHub, "subscribe">;
  readonly identity: Pick<Identity, "trusts" | "noteFormats">;
  readonly reports: { push(): void };
}

/**
 * The formats that the members' state machines support. Members pass on their observations in
 * reports, and the latest one wins. They store them, so that a restart does not need all members.
 */
export class MemberFormats implements Monitor {
  readonly #deps: MemberFormatsDependencies;
  readonly #supported: number;
  /** Includes peers whose addition is not yet known here. */
  readonly #observations = new Map<NodeId, FormatObservation>();
  /** New learners that have never connected, with the ticks left until a presumption. */
  readonly #awaited = new Map<NodeId, number>();
  #unsharedTerm: number;
  #hasReplayed = false;

  constructor(deps: MemberFormatsDependencies, stored: unknown) {
    this.#deps = deps;
    this.#supported = deps.options.stateMachine.formats().supported;
    const report = readStoredFormats(stored, deps.core.status().term);
    this.#unsharedTerm = report?.unsharedTerm ?? 0;
    for (const each of report?.observations ?? []) this.#observations.set(each.id, each);
    let hasCampaignedEmpty = false;
    deps.events.subscribe((event) => {
      if (event.type !== "role") return;
      if (event.role === "leader" && hasCampaignedEmpty) this.#presumeFounders();
      hasCampaignedEmpty = deps.core.status().lastIndex === EMPTY_STATE_INDEX;
    });
  }

  get status(): readonly MemberFormat[] {
    const ids = [...membersOf(this.#deps.confState)].sort((left, right) => left - right);
    return ids.map((id) => ({ id, supported: this.#supportedBy(id) }));
  }

  report(): FormatReport {
    const members = [...membersOf(this.#deps.confState)];
    const observations = members.flatMap((id) => this.#observations.get(id) ?? []);
    return { supported: this.#supported, unsharedTerm: this.#unsharedTerm, observations };
  }

  /** Stores the observations if they or the term have changed. */
  save(): void {
    const { core, confState, identity } = this.#deps;
    const { applied, commit, term } = core.status();
    // While the log is replayed, the latest members are not known yet.
    if (applied < commit && !this.#hasReplayed) return;
    this.#hasReplayed = true;
    if (confState.voters.length > 0) identity.noteFormats({ ...this.report(), term });
  }

  /** Presumes that a new learner has this member's format, unless it connects soon. */
  awaitLearner(id: NodeId): void {
    this.#awaited.set(id, this.#deps.options.electionTicks);
  }

  /** Learns from a peer's new report. */
  receive(peer: NodeId, report: PeerReport): void {
    const { core, identity } = this.#deps;
    const formats = readFormatReport(report.formats);
    if (formats === undefined) return;
    let term: number = core.status().term;
    if (identity.trusts(peer, report)) {
      term = Math.max(term, report.term);
      for (const observation of formats.observations) this.#merge(observation);
      this.#unsharedTerm = Math.max(this.#unsharedTerm, formats.unsharedTerm);
    }
    this.#observe(peer, formats.supported, term);
  }

  /** @throws RaftNodeError `unsupported-change` if a learner is too old for the state. */
  checkPromotion(id: NodeId): void {
    const supported = this.#supportedBy(id);
    const { required } = this.#deps.options.stateMachine.formats();
    if (supported === undefined || supported >= required) return;
    throw new RaftNodeError(
      "unsupported-change",
      `node ${id} supports format ${supported}, but the state already uses format ${required}.` +
        " It stays a learner, without a vote; upgrade it and repeat the call, or remove it",
    );
  }

  #supportedBy(id: NodeId): number | undefined {
    if (id === this.#deps.core.id) return this.#supported;
    const { supported, term = 0 } = this.#observations.get(id) ?? {};
    return term > this.#unsharedTerm || supported === FIRST_FORMAT ? supported : undefined;
  }

  // A wrong presumption costs no vote: a learner is promoted only after it was observed.
  tick(): void {
    for (const [id, ticks] of this.#awaited) {
      if (ticks > 0) {
        this.#awaited.set(id, ticks - 1);
        continue;
      }
      this.#awaited.delete(id);
      if (this.#observations.has(id)) continue;
      const { term } = this.#deps.core.status();
      this.#merge({ id, supported: this.#supported, term, revision: 0 });
    }
  }

  // Lets a new group work before all its founders have started. Any observation takes precedence.
  #presumeFounders(): void {
    for (const id of this.#deps.confState.voters) {
      this.#merge({ id, supported: this.#supported, term: 1, revision: 0 });
    }
  }

  #observe(id: NodeId, supported: number, term: number): void {
    const known = this.#observations.get(id);
    if (known?.supported === supported && known.term >= term) return;
    const revision = (known?.revision ?? 0) + 1;
    this.#merge({ id, supported, term: Math.max(term, known?.term ?? 0), revision });
  }

  #merge(observation: FormatObservation): void {
    const known = this.#observations.get(observation.id);
    if (known !== undefined && !supersedes(observation, known)) return;
    if (this.#observations.size >= INBOUND_CONNECTIONS_MAX) {
      const members = membersOf(this.#deps.confState);
      for (const id of this.#observations.keys()) {
        if (!members.has(id)) this.#observations.delete(id);
      }
    }
    this.#observations.set(observation.id, observation);
    if (observation.supported !== known?.supported) this.#deps.reports.push();
  }
}
