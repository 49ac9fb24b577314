import { shortenImages } from "@waggle/client/internal/images";
import { Table } from "../parts/table.tsx";

export interface Difference {
  /** Such as `Mode.Replicated.Replicas`. */
  readonly field: string;
  /** As JSON. Empty if the field is absent. */
  readonly before: string;
  readonly after: string;
}

/** The fields that differ between two specs. */
export function differences(before: object, after: object): Difference[] {
  const [old, next] = [new Map(fieldsOf(before, [])), new Map(fieldsOf(after, []))];
  return [...new Set([...old.keys(), ...next.keys()])]
    .map((field) => ({ field, before: old.get(field) ?? "", after: next.get(field) ?? "" }))
    .filter((change) => change.before !== change.after);
}

function* fieldsOf(value: unknown, path: readonly string[]): Generator<[string, string]> {
  if (value === undefined || value === null) return;
  const isWords = Array.isArray(value) && value.every((item) => typeof item === "string");
  if (typeof value !== "object" || isWords) yield [path.join("."), JSON.stringify(value)];
  else for (const [name, inner] of Object.entries(value)) yield* fieldsOf(inner, [...path, name]);
}

export function Differences({ changes }: { readonly changes: readonly Difference[] }) {
  if (changes.length === 0) return null;
  return (
    <Table
      label="Changed fields"
      rows={changes}
      keyOf={({ field }) => field}
      columns={{
        Field: ({ field }) => <code class="long">{field.replace(/^TaskTemplate\./, "")}</code>,
        Now: ({ before }) =>
          before === "" ? "–" : <del class="long">{shortenImages(before)}</del>,
        Afterwards: ({ after }) =>
          after === "" ? "–" : <ins class="long">{shortenImages(after)}</ins>,
      }}
    />
  );
}
