import type { ConfState, NodeId, RaftCore } from "@waggle/raft-core";
import { RaftNodeError } from "../errors.ts";
import type { EventHub } from "../events.ts";
import type { Identity } from "../identity/identity.ts";
import { INBOUND_CONNECTIONS_MAX } from "../limits.ts";
import type { PeerReport } from "../network/report.ts";
import type { ResolvedOptions } from "../options.ts";
import { FIRST_FORMAT, type MemberFormat } from "../state-machine.ts";
import { EMPTY_STATE_INDEX } from "./applier.ts";
import {
  type FormatObservation,
  type FormatReport,
  readFormatReport,
  supersedes,
} from "./format-report.ts";
import { membersOf } from "./members.ts";

const UNKNOWN = 0;

/** Dependencies of {@link MemberFormats}. */
export interface MemberFormatsDependencies {
  readonly options: Pick<ResolvedOptions, "stateMachine">;
  readonly core: Pick<RaftCore, "id" | "status">;
  readonly confState: ConfState;
  readonly events: Pick<EventHub, "subscribe">;
  readonly identity: Pick<Identity, "trusts">;
  readonly reports: { push(): void };
}

/**
 * The formats that the members' state machines support. Members pass on their observations in
 * reports, and the latest one wins. Nothing is stored: a member may be rolled back at any time.
 */
export class MemberFormats {
  readonly #deps: MemberFormatsDependencies;
  readonly #supported: number;
  /** Includes peers whose addition is not yet known here. */
  readonly #observations = new Map<NodeId, FormatObservation>();

  constructor(deps: MemberFormatsDependencies) {
    this.#deps = deps;
    this.#supported = deps.options.stateMachine.formats().supported;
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
    return { supported: this.#supported, observations };
  }

  /** Learns from a peer's new report, or from its lack of one. */
  receive(peer: NodeId, report: PeerReport | undefined): void {
    const { core, identity } = this.#deps;
    const formats = readFormatReport(report?.formats);
    let term: number = core.status().term;
    if (report !== undefined && identity.trusts(peer, report)) {
      term = Math.max(term, report.term);
      for (const observation of formats?.observations ?? []) this.#merge(observation);
      // A leader of an earlier release would not tell this member of another one's rollback.
      if (formats === undefined && report.isLeader && report.term === term) {
        this.#forgetAllBut(peer, term);
      }
    }
    this.#observe(peer, formats?.supported ?? FIRST_FORMAT, term);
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
    const supported = this.#observations.get(id)?.supported;
    return supported === UNKNOWN ? undefined : supported;
  }

  // Lets a new group work before all its founders have started. Any observation takes precedence.
  #presumeFounders(): void {
    for (const id of this.#deps.confState.voters) {
      this.#merge({ id, supported: this.#supported, term: 0, revision: 0 });
    }
  }

  #forgetAllBut(leader: NodeId, term: number): void {
    for (const id of this.#observations.keys()) if (id !== leader) this.#observe(id, UNKNOWN, term);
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
