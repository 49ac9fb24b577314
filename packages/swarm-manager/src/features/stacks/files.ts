import type { Config, FileContent, Secret, Transaction, View } from "@waggle/swarm-state";
import { FILE_NAME_LENGTH_MAX } from "../../control/limits.ts";
import { validateFileContent } from "../../control/validate/file-content.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { FILE_LABEL, type FileKind, membersOf } from "../../rules/stack-members.ts";
import { withStackLabel } from "./normalise.ts";

const SUFFIX_LENGTH = 8;

/**
 * Contents that count as blank, in base64: `{{""}}`, which stands for an empty file, and the `\n`
 * or `\r\n` of `echo "$UNSET" >file`.
 */
const BLANK_CONTENTS: readonly string[] = ["e3siIn19", "Cg==", "DQo="];

/** A secret or config as a revision needs it. */
export interface StackFile {
  readonly kind: FileKind;
  readonly id: string;
  readonly spec: FileContent;
}

/** The name of a stored secret or config in the spec of its stack. */
export function givenName({ name, labels }: FileContent): string {
  return labels[FILE_LABEL] ?? name;
}

/**
 * Finds the stored file with the same name and content, or describes a new one. So a service
 * changes exactly when the content does. The suffix of a new name is random: a hash would let those
 * who can list secrets guess a password.
 * @throws ControlError `invalid-argument`
 */
export function createFileFinder(
  view: View,
  { kind, stack, newId }: { kind: FileKind; stack: string; newId: () => string },
): (given: FileContent) => StackFile {
  const stored = membersOf(view, kind, stack);
  return (given) => {
    validateFileContent(kind, given);
    const same = stored.filter(
      ({ spec }) =>
        givenName(spec) === given.name &&
        spec.data === given.data &&
        spec.templating === given.templating,
    );
    const found = same.find(({ id }) => view.countBy("service", kind, id) > 0) ?? same[0];
    // A file that a user has made stays as it is until a revision names it.
    if (found !== undefined && !isManaged(found.spec)) {
      return { kind, id: found.id, spec: found.spec };
    }
    const id = found?.id ?? newId();
    const start = given.name.slice(0, FILE_NAME_LENGTH_MAX - SUFFIX_LENGTH - 1);
    const name = found?.spec.name ?? `${start}-${id.slice(-SUFFIX_LENGTH)}`;
    return { kind, id, spec: { ...withManagedLabel(withStackLabel(given, stack)), name } };
  };
}

/** Whether a task finds no value in the file. */
export function isBlank({ data }: FileContent): boolean {
  return BLANK_CONTENTS.includes(data);
}

export function isManaged({ labels }: FileContent): boolean {
  return FILE_LABEL in labels;
}

/** Returns the spec with the label that lets the managers delete it. */
export function withManagedLabel(spec: FileContent): FileContent {
  return { ...spec, labels: { ...spec.labels, [FILE_LABEL]: givenName(spec) } };
}

/** Creates the file, or updates its labels. */
export function writeFile(tx: Transaction, { kind, id, spec }: StackFile): void {
  const stored = tx.get(kind, id);
  if (stored === undefined) tx.create<Secret | Config>({ kind, id, spec });
  else if (!deepEqual(stored.spec, spec)) tx.update({ ...stored, spec });
}
