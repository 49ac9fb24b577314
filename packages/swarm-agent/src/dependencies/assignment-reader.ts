import type {
  Assignments,
  AssignmentsComplete,
  AssignmentsIncremental,
  Dependency,
  Task,
} from "@waggle/swarm-state";
import { expandMember, inBuckets, stateOfMember } from "@waggle/swarm-state/internal";
import { AgentError } from "../errors.ts";
import { ASSIGNED_DEPENDENCIES_MAX, ASSIGNED_TASKS_MAX } from "../limits.ts";
import { isFile } from "./file-contents.ts";
import type { HeldDependencies } from "./held-dependencies.ts";

/** The received part of a complete set. */
interface PartialSet {
  tasks: readonly Task[];
  readonly dependencies: Set<Dependency>;
}

/** Reads the assignments of one session, and updates the held dependencies. */
export class AssignmentReader {
  /** For the session's `hello`. */
  readonly networkDigest: string | undefined;
  readonly #held: HeldDependencies;
  readonly #onChanges: (changes: Assignments) => void;
  /** The revision of the held dependencies, if only this session has changed them. */
  #revision: number;
  #isDigestValid = true;
  #hasCompleteSet = false;
  #partial: PartialSet | undefined;

  /** `onChanges` gets the changed dependencies, before `read` returns the tasks that need them. */
  constructor(held: HeldDependencies, onChanges: (changes: Assignments) => void) {
    this.#held = held;
    this.#onChanges = onChanges;
    this.networkDigest = held.digest();
    this.#revision = held.revision;
  }

  /**
   * Returns the assignments that take effect, or `undefined` while more of a complete set follows.
   * @throws AgentError `session-protocol` if the session cannot go on.
   */
  read(message: Assignments): Assignments | undefined {
    // The previous session stays open until this one is accepted.
    this.#isDigestValid &&= this.#revision === this.#held.revision;
    const assignments =
      message.mode === "complete" ? this.#readPart(message) : this.#readChanges(message);
    this.#revision = this.#held.revision;
    if (assignments !== undefined) this.#onChanges(this.#held.takeChanges());
    return assignments;
  }

  #readChanges(message: AssignmentsIncremental): Assignments {
    if (!this.#hasCompleteSet || this.#partial !== undefined) {
      fail("incremental assignments before the complete set");
    }
    const { removedDependencies = [], dependencies = [], memberStates = [] } = message;
    for (const key of removedDependencies) this.#held.remove(key);
    for (const item of dependencies) this.#put(item);
    for (const state of memberStates) {
      const member =
        this.#held.member(state.id) ?? fail(`a state of the unknown member ${state.id}`);
      this.#held.put({ ...member, ...stateOfMember(state) });
    }
    return message;
  }

  /** Items are held as they arrive, so the next session continues an interrupted set. */
  #readPart({
    tasks,
    dependencies = [],
    more,
    staleBuckets,
  }: AssignmentsComplete): Assignments | undefined {
    const set = (this.#partial ??= { tasks: [], dependencies: new Set() });
    set.tasks = set.tasks.concat(tasks);
    if (
      set.tasks.length > ASSIGNED_TASKS_MAX ||
      set.dependencies.size + dependencies.length > ASSIGNED_DEPENDENCIES_MAX
    ) {
      this.#held.clear();
      fail(
        `a complete set of more than ${ASSIGNED_TASKS_MAX} tasks or ${ASSIGNED_DEPENDENCIES_MAX} dependencies`,
      );
    }
    for (const item of dependencies) set.dependencies.add(this.#put(item));
    if (more === true) return undefined;
    if (staleBuckets !== undefined && !this.#isDigestValid) {
      fail("the node's networks changed while the session was opened");
    }
    const isSent = staleBuckets === undefined ? () => true : inBuckets(staleBuckets);
    this.#held.removeIf((item) => (isFile(item) || isSent(item.id)) && !set.dependencies.has(item));
    this.#partial = undefined;
    this.#hasCompleteSet = true;
    return { type: "assignments", mode: "complete", tasks: set.tasks };
  }

  #put(item: Dependency): Dependency {
    return this.#held.put(expandMember(item, (id) => this.#held.member(id)));
  }
}

function fail(reason: string): never {
  throw new AgentError("session-protocol", reason);
}
