import type { Transaction, Variable, Variables } from "@waggle/swarm-state";
import { swarmStateVersion } from "@waggle/swarm-state/internal";
import { list, record } from "@waggle/swarm-state/schema";
import type { ControlContext, ReadMethods, WriteMethods } from "../../control/method.ts";
import { validateName } from "../../control/validate/values.ts";
import { invalid } from "../../errors.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { anyText, checkParameters } from "../../requests.ts";
import { isRestricted, requireOwner, requireStackAccess } from "../../rules/ownership.ts";
import { isRunningStack } from "../../rules/stack-members.ts";
import { findVariables } from "../../rules/variables.ts";
import { requireObject } from "../../require.ts";
import { maskOf } from "../../rules/task-mask.ts";
import type { VariableReads, VariableUpdate, VariableWrites } from "./api.ts";
import {
  VARIABLE_NAME_MAX,
  VARIABLE_VALUE_MAX,
  VARIABLES_CHARACTERS_MAX,
  VARIABLES_MAX,
} from "./limits.ts";

/** The names that `.env` allows. */
const NAME = /^[\p{L}\p{N}_.[\]-]+$/u;

/** The state version that added `Variable.isAhead`. */
const AHEAD_VERSION = 22;

const variableUpdate = record<VariableUpdate>({
  stack: anyText,
  set: list(record({ name: anyText, value: anyText }), Infinity),
  remove: list(anyText, Infinity),
});

export const variableReads: ReadMethods<VariableReads> = {
  listVariables: (view, stack, { caller }) => {
    requireStackAccess(caller, stack);
    return findVariables(view, stack)?.items ?? [];
  },
  listStacksWithVariables: (view) => [...view.list("variables")].map(({ name }) => name).sort(),
  maskTaskOutput: (view, { id, texts }, { caller }) => {
    const task = requireObject(view, "task", id);
    requireOwner(caller, "read the logs of", task.service);
    return texts.map(maskOf(view, task));
  },
};

export const variableWrites: WriteMethods<VariableWrites> = {
  updateVariables: {
    request: variableUpdate,
    run: async (context, request) => {
      const { store, caller } = context;
      checkParameters(variableUpdate, "request", request);
      if (Math.max(request.set.length, request.remove.length) > VARIABLES_MAX) {
        throw invalid(
          `too many variables: a stack can store at most ${VARIABLES_MAX} variables. Nothing changed. Repeat the command with fewer variables`,
        );
      }
      // Check access here too, because the transaction guard sees only writes. Otherwise a request
      // that changes nothing would succeed, and so confirm a guessed value.
      requireStackAccess(caller, request.stack);
      validateName(request.stack);
      request.set.forEach(validateVariable);
      await store.update((tx) => update(tx, request, context));
    },
  },
};

function update(
  tx: Transaction,
  { stack, set, remove }: VariableUpdate,
  { caller, newId }: ControlContext,
): void {
  const before = findVariables(tx, stack);
  const byName = new Map(before?.items.map((item) => [item.name, item]));
  for (const name of remove) byName.delete(name);
  const isAhead =
    !isRestricted(caller) && !isRunningStack(tx, stack) && swarmStateVersion(tx) >= AHEAD_VERSION;
  for (const { name, value } of set) {
    const old = byName.get(name);
    const variable = old?.value === value ? old : { name, value, updatedAtMs: tx.nowMs };
    byName.set(name, isAhead ? { ...variable, isAhead } : variable);
  }
  const items = [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  if (deepEqual(items, before?.items ?? [])) return;
  requireFit(items);
  if (before === undefined) {
    tx.create<Variables>({ kind: "variables", id: newId(), name: stack, items });
  } else if (items.length === 0) tx.delete("variables", before.id);
  else tx.update({ ...before, items });
}

/** Validates a variable. An invalid name is not quoted, because it may be a part of a value. */
function validateVariable({ name, value }: Pick<Variable, "name" | "value">, index: number): void {
  if (name.length > VARIABLE_NAME_MAX || !NAME.test(name)) {
    throw invalid(
      `variable number ${index + 1} has no valid name. Nothing changed. Use up to ${VARIABLE_NAME_MAX} letters, digits, "_", "." and "-"`,
    );
  }
  if (value.length > VARIABLE_VALUE_MAX || value.includes("\0")) {
    throw invalid(
      `the value of ${name} has more than ${VARIABLE_VALUE_MAX} characters, or a zero byte. Nothing changed. Store it as a secret`,
    );
  }
}

function requireFit(items: readonly Variable[]): void {
  const characters = items.reduce((sum, { name, value }) => sum + name.length + value.length, 0);
  if (items.length > VARIABLES_MAX || characters > VARIABLES_CHARACTERS_MAX) {
    throw invalid(
      `a stack has at most ${VARIABLES_MAX} variables, with ${VARIABLES_CHARACTERS_MAX} characters in all. Nothing changed. Remove some, or store large ones as secrets`,
    );
  }
}
