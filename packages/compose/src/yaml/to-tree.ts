import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isSeq,
  type ParsedNode,
  type Scalar as YamlScalar,
  type YAMLMap,
} from "yaml";
import { ComposeError, type SourceLocation } from "../errors.ts";
import type { LoadContext } from "../load-context.ts";
import { isScalar, listOf, type Mapping, type Node, type Scalar, scalarOf } from "../tree.ts";
import { readPlain } from "./scalars.ts";

const REPEATED_KEY_ADVICE = new Map([
  ["<<", " To merge several, write `<<: [*a, *b]`."],
  // Each notice about a path suggests this key with one entry, so users may paste it twice.
  ["x-folders", " List all paths there, such as `x-folders: { ./data: volume, ./site: files }`."],
]);

const TAGS: Readonly<Record<string, Node["tag"]>> = { "!reset": "reset", "!override": "override" };

/** The notice for an unknown YAML tag. It does not quote the tag, which may be a password. */
const UNKNOWN_TAG =
  'a word that starts with "!" is a tag of YAML, and is dropped. If it is part of the value, put the value in quotes.';

/**
 * Turns the documents of a file into trees, with their aliases and `<<` resolved. As in Compose,
 * they share their anchors.
 */
export function toTrees(
  documents: readonly Document.Parsed[],
  placeAt: (offset: number) => SourceLocation,
  reading: LoadContext,
): Node[] {
  const converter = new Converter(placeAt, reading);
  return documents.map(({ contents, range }) =>
    converter.convert(contents, placeAt(contents?.range[0] ?? range[0]), 0),
  );
}

class Converter {
  readonly #placeAt: (offset: number) => SourceLocation;
  readonly #reading: LoadContext;
  readonly #anchors = new Map<string, Node>();

  constructor(placeAt: (offset: number) => SourceLocation, reading: LoadContext) {
    this.#placeAt = placeAt;
    this.#reading = reading;
  }

  convert(source: ParsedNode | null, place: SourceLocation, depth: number): Node {
    if (source === null) return scalarOf(null, place);
    if (isAlias(source)) return this.#resolve(source, place, depth);
    let node: Node;
    if (isMap(source)) node = this.#mapping(source, place, depth);
    else if (isSeq(source)) {
      const items = source.items.map((item) =>
        this.convert(item, this.#placeAt(item.range[0]), depth + 1),
      );
      node = listOf(
        items.filter(({ tag }) => tag !== "reset"),
        place,
      );
    } else node = readScalar(source, place);
    if (source.tag?.startsWith("!") === true) {
      node = { ...node, tag: TAGS[source.tag] };
      if (node.tag === undefined) this.#reading.noticeDropped(UNKNOWN_TAG, place);
    }
    if (source.anchor !== undefined) this.#anchors.set(source.anchor, node);
    return node;
  }

  #resolve({ source: name }: Alias, place: SourceLocation, depth: number): Node {
    const node = this.#anchors.get(name);
    if (node === undefined) {
      const message = `*${name} needs an anchor &${name} that ends before it. If this is meant as text, put it in quotes.`;
      throw new ComposeError("syntax", message, place);
    }
    this.#reading.countTree(node, place, depth);
    return { ...node, place };
  }

  #mapping({ items }: YAMLMap.Parsed, place: SourceLocation, depth: number): Mapping {
    const entries = new Map<string, Node>();
    const lines = new Map<string, number>();
    for (const { key, value } of items) {
      const at = this.#placeAt(key.range[0]);
      const name = readKey(this.convert(key, at, depth + 1));
      const before = lines.get(name);
      if (before !== undefined) {
        const advice = REPEATED_KEY_ADVICE.get(name) ?? "";
        throw new ComposeError(
          "syntax",
          `the key "${name}" is already in line ${before}.${advice}`,
          at,
        );
      }
      lines.set(name, at.line);
      const child = this.convert(value, at, depth + 1);
      if (name === "<<") mergeInto(entries, child);
      else entries.set(name, child);
    }
    return { kind: "mapping", entries, place };
  }
}

/** Applies a `<<` merge. Keys of the mapping itself win, and then those of earlier aliases. */
function mergeInto(entries: Map<string, Node>, sources: Node): void {
  for (const source of sources.kind === "list" ? sources.items : [sources]) {
    if (source.kind !== "mapping") {
      throw new ComposeError(
        "syntax",
        "`<<` takes a mapping, or a list of mappings.",
        source.place,
      );
    }
    for (const [key, child] of source.entries) if (!entries.has(key)) entries.set(key, child);
  }
}

function readKey(key: Node): string {
  if (key.kind === "string") return key.text;
  const message = isScalar(key)
    ? `a key must be a string. Write "${key.written ?? ""}" in quotes.`
    : "a key must be a string. If this is a value that starts with `{` or `[`, put it in quotes.";
  throw new ComposeError("syntax", message, key.place);
}

function readScalar(
  { source: written, type, tag }: YamlScalar.Parsed,
  place: SourceLocation,
): Scalar {
  const isTyped = tag === undefined ? type === "PLAIN" : /:(?:int|float|bool|null)$/.test(tag);
  if (!isTyped) return scalarOf(written, place);
  const { kind, text } = readPlain(written);
  if (kind === "float" && text === "NaN") {
    throw new ComposeError(
      "invalid",
      `${written} is not a finite number. If it is meant as text, put it in quotes.`,
      place,
    );
  }
  return kind === "string" ? { kind, text, place } : { kind, text, written, place };
}
