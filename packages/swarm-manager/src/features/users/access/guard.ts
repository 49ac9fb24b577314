import type {
  Annotations,
  Caller,
  FileContent,
  ObjectKind,
  ObjectOf,
  Service,
  SwarmObject,
  SwarmStore,
  Transaction,
} from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { withSwarmEncryption } from "../../../rules/network-encryption.ts";
import { DEFAULT_INGRESS } from "../../../control/methods/network.ts";
import { hasReferences } from "../../../rules/references.ts";
import { deepEqual } from "../../../internal/deep-equal.ts";
import { membersOf } from "../../../rules/stack-members.ts";
import { any, fields, type Rule } from "./field-rules.ts";
import {
  isRestricted,
  owns,
  permissionDenied,
  requireOwner,
  requireStackAccess,
  type AccessScope,
  whyForeignName,
} from "../../../rules/ownership.ts";
import { networkRule, serviceRule, specRule } from "./service-rules.ts";
import { isOwnPin, mayDeleteVolume } from "./volume-rules.ts";

/** A write of one object. At least one of the two is present. */
interface Write<T> {
  readonly before: T | undefined;
  readonly after: T | undefined;
  readonly object: T;
}

type Check<T> = (scope: AccessScope, write: Write<T>) => void;

const fileRule = fields<FileContent>({ name: any, labels: any, data: any, templating: any });

const forAdministrators: Check<SwarmObject> = ({ caller }, { object }) => {
  throw permissionDenied(caller, `change a ${object.kind}`);
};

/** What the role `deploy` may write. A new kind does not compile without a decision. */
const CHECKS: { readonly [K in ObjectKind]: Check<ObjectOf<K>> } = {
  cluster: forAdministrators,
  node: forAdministrators,
  user: forAdministrators,
  certificate: forAdministrators,
  issuers: forAdministrators,
  alerts: forAdministrators,
  offsite: forAdministrators,
  service: checkService,
  network: (scope, write) => {
    // The first published port creates the ingress network.
    const ingress = withSwarmEncryption(scope.view, DEFAULT_INGRESS).spec;
    if (!deepEqual(write.after?.spec, ingress)) checkMember(scope, write, networkRule);
  },
  secret: (scope, write) => checkMember(scope, write, fileRule),
  config: (scope, write) => checkMember(scope, write, fileRule),
  task: ({ caller }, { object }) => requireOwner(caller, "change a task of", object.service),
  stack: (scope, { object, after }) => {
    requireStackAccess(scope.caller, object.name);
    if (after !== undefined && after.isRemoving !== true) return;
    // Later transactions remove the services of the stack, without a check.
    for (const service of membersOf(scope.view, "service", object.name)) {
      requireConfined(scope, "remove", service);
    }
  },
  variables: ({ caller }, { object }) => requireStackAccess(caller, object.name),
  // A revision has no effect without its stack, and each step of its deployment is checked.
  revision: any,
  artifact: any,
  volume: (scope, write) => {
    const { before, after, object } = write;
    // The object of a deleted volume can stay for a while, without a node and an owner.
    const isDeleted = after === undefined || (after.nodeId === "" && !after.owner && !after.move);
    if (isDeleted && mayDeleteVolume(scope, object.name)) return;
    if (after === undefined || !isOwnPin(scope, before, after)) forAdministrators(scope, write);
  },
};

/** Names the user in the log entry, and checks each write against the state in this transaction. */
export function guardTransaction(tx: Transaction, caller: Caller | undefined): Transaction {
  if (caller !== undefined) tx.attribute(caller.name);
  if (!isRestricted(caller)) return tx;
  const check = (kind: ObjectKind, id: string, after?: SwarmObject): void => {
    const before = tx.get(kind, id);
    const object = before ?? after;
    if (object === undefined) return;
    if (caller.role !== "deploy") throw permissionDenied(caller, `change a ${kind}`);
    (CHECKS[kind] as Check<SwarmObject>)({ view: tx, caller }, { before, after, object });
  };
  return overriding(tx, {
    create: (draft) => {
      check(draft.kind, draft.id, draft as unknown as SwarmObject);
      tx.create(draft);
    },
    update: (object) => {
      check(object.kind, object.id, object);
      tx.update(object);
    },
    delete: (kind, id) => {
      check(kind, id);
      tx.delete(kind, id);
    },
  });
}

/**
 * A store whose transactions are those of {@link guardTransaction}. Its forks are not checked:
 * planners write there too.
 */
export function guardStore(store: SwarmStore, caller: Caller): SwarmStore {
  return overriding(store, {
    update: (write) => store.update((tx) => write(guardTransaction(tx, caller))),
  });
}

/** A proxy of `target` with other methods. */
export function overriding<T extends object>(target: T, overrides: Partial<T>): T {
  return new Proxy(target, {
    get: (_target, key) => {
      const value: unknown = Reflect.get(key in overrides ? overrides : target, key);
      return typeof value === "function" ? (value.bind(target) as unknown) : value;
    },
  });
}

function checkMember<S extends Annotations>(
  scope: AccessScope,
  { before, after, object: { kind, spec } }: Write<{ readonly kind: string; readonly spec: S }>,
  rule: Rule<S>,
): void {
  const { caller } = scope;
  const subject = `${kind} ${spec.name}`;
  if (before === undefined) {
    if (!owns(caller, spec)) {
      const label = `${STACK_LABEL}=${caller.stacks[0] ?? ""}`;
      throw permissionDenied(
        caller,
        `create ${subject} outside of the stacks ${caller.stacks.join(", ")}`,
        `Give it the label ${label}`,
      );
    }
    const why = whyForeignName(scope, spec.name);
    if (why !== undefined) {
      throw permissionDenied(caller, `create ${subject}: that ${why}`, "Choose another name");
    }
  } else requireOwner(caller, `${after === undefined ? "remove" : "change"} ${kind}`, spec);
  if (after === undefined) return;
  if (after.spec.labels[STACK_LABEL] !== spec.labels[STACK_LABEL]) {
    throw permissionDenied(caller, `change the label ${STACK_LABEL} of ${subject}`);
  }
  const refused = rule(after.spec, scope);
  if (refused !== undefined) throw permissionDenied(caller, `give ${subject} ${refused}`);
}

function checkService(scope: AccessScope, write: Write<Service>): void {
  const { before, after } = write;
  checkMember(scope, write, any);
  if (before !== undefined) {
    // A deployment of the stack also writes the services that it does not change.
    if (after !== undefined && deepEqual(comparableFields(before), comparableFields(after))) return;
    requireConfined(scope, after === undefined ? "remove" : "change", before);
  }
  if (after === undefined) return;
  const { spec, previousSpec: previous } = after;
  // A failed update returns to the previous spec, which can be older than the replaced one.
  const canReturn = previous !== undefined && hasReferences(scope.view, previous.task);
  const refused = serviceRule(after, scope) ?? (canReturn ? specRule(previous, scope) : undefined);
  if (refused !== undefined) {
    throw permissionDenied(scope.caller, `give service ${spec.name} ${refused}`);
  }
}

/** The service without the fields that an update can change even if the spec is the same. */
function comparableFields(service: Service): object {
  const history = {
    previousSpec: undefined,
    previousSpecVersion: undefined,
    isSpecRepeated: undefined,
  };
  const endpoint = { ...service.endpoint, isIsolated: undefined };
  return { ...service, ...history, endpoint, updateStatus: undefined };
}

/**
 * Rejects changes to anything that an administrator gave extra privileges, even in the user's own
 * stack.
 */
export function requireConfined(scope: AccessScope, action: string, service: Service): void {
  const refused = serviceRule(service, scope);
  if (refused !== undefined) {
    throw permissionDenied(
      scope.caller,
      `${action} service ${service.spec.name}, because it has ${refused}`,
    );
  }
}
