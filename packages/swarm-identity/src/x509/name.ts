import {
  bodyOf,
  DerError,
  encode,
  objectId,
  readElements,
  readSingleElement,
  sequence,
  Tag,
} from "./der.ts";

export type Attribute = "organization" | "organizationalUnit" | "commonName";

const attributeIds: Readonly<Record<Attribute, Buffer>> = {
  organization: objectId("2.5.4.10"),
  organizationalUnit: objectId("2.5.4.11"),
  commonName: objectId("2.5.4.3"),
};

/** Writes a name. Each attribute gets its own part of the name, in this order. */
export function encodeName(attributes: readonly (readonly [Attribute, string])[]): Buffer {
  return sequence(
    ...attributes.map(([attribute, text]) =>
      encode(
        Tag.set,
        sequence(attributeIds[attribute], encode(Tag.printableString, Buffer.from(text, "latin1"))),
      ),
    ),
  );
}

/**
 * Reads a name that has exactly these attributes, each once. A name with two organizational units
 * has no clear role, so it is refused.
 */
export function decodeName(der: Buffer, wanted: readonly Attribute[]): string[] {
  const parts = readSingleElement(der, Tag.sequence).map((set) => {
    const [pair, ...others] = readElements(bodyOf(set, Tag.set));
    if (others.length > 0) throw new DerError("its subject has an unexpected form");
    const [id, value] = readElements(bodyOf(pair, Tag.sequence));
    const isText = value?.tag === Tag.printableString || value?.tag === Tag.utf8String;
    return { id: id?.raw, text: isText ? value.body.toString("utf8") : "" };
  });
  const texts = wanted.map((name) => {
    const found = parts.filter(({ id }) => id?.equals(attributeIds[name]));
    return found.length === 1 ? (found[0]?.text ?? "") : "";
  });
  if (parts.length !== wanted.length || texts.includes("")) {
    throw new DerError(`its subject does not consist of ${wanted.join(", ")}`);
  }
  return texts;
}
