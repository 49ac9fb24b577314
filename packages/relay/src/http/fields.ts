/** Header or trailer fields, in their order. Each character stands for one byte. */
export type Fields = [name: string, value: string][];

/** Fields of one connection. Each side writes its own, and its own `content-length`. */
const NOT_FORWARDED = new Set([
  "connection",
  "content-length",
  "http2-settings",
  "keep-alive",
  "proxy-authenticate",
  "proxy-authorization",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
]);

/** Whether the text can be a method, or the name of a field. */
export function isToken(text: string): boolean {
  return /^[\w!#$%&'*+.^`|~-]+$/.test(text);
}

/** Whether a proxy passes on the field with this name in lower case. */
export function isForwarded(name: string): boolean {
  return !NOT_FORWARDED.has(name);
}

/** The items of a field such as `connection`, in lower case. */
export function itemsOf(value: string): string[] {
  return value
    .toLowerCase()
    .split(",")
    .map((item) => item.trim());
}

/** Removes the fields that the value of `connection` names. */
export function withoutNamed(fields: Fields, connection: string): Fields {
  if (connection === "" || connection === "keep-alive") return fields;
  const names = new Set(itemsOf(connection));
  return fields.filter(([name]) => !names.has(name.toLowerCase()));
}

/** The form that `node:http2` takes. It refuses repeats of many fields, so they are joined. */
export function toHttp2(fields: Fields): Record<string, string | string[]> {
  const headers = Object.create(null) as Record<string, string | string[]>;
  for (const [original, value] of fields) {
    const name = original.toLowerCase();
    const before = headers[name];
    if (before === undefined) headers[name] = name === "set-cookie" ? [value] : value;
    else if (Array.isArray(before)) before.push(value);
    else headers[name] = `${before}, ${value}`;
  }
  return headers;
}

/** The forwarded fields among those that `node:http2` has received. */
export function fromHttp2(headers: Record<string, string | string[] | undefined>): Fields {
  const fields: Fields = [];
  for (const [name, values = []] of Object.entries(headers))
    if (!name.startsWith(":") && isForwarded(name))
      for (const value of [values].flat()) fields.push([name, value]);
  return fields;
}
