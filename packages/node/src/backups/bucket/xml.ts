import { parseXml, XmlElement } from "@rgrove/parse-xml";

/** The root element of a response, or `undefined` if the response is not XML. */
export function parseRoot(text: string): XmlElement | undefined {
  try {
    return parseXml(text.trim()).root ?? undefined;
  } catch {
    return undefined;
  }
}

export function childElements(
  parent: XmlElement | undefined,
  ...names: readonly string[]
): XmlElement[] {
  const elements = (parent?.children ?? []).filter((child) => child instanceof XmlElement);
  return elements.filter((child) => names.includes(child.name));
}

/** The text of the first child with this name. Empty if there is none. */
export function childText(parent: XmlElement | undefined, name: string): string {
  return childElements(parent, name)[0]?.text ?? "";
}

export function escapeXml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
}
