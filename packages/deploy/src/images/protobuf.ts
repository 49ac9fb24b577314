// A minimal Protocol Buffers codec for BuildKit's messages.

/**
 * Decodes the values of a length-delimited field. The messages contain only such fields and
 * varints.
 */
export function fields(message: Buffer, wanted: number): Buffer[] {
  let at = 0;
  const number = (): number => {
    for (let value = 0, factor = 1; ; factor *= 128) {
      const byte = message[at++] ?? 0;
      value += (byte % 128) * factor;
      if (byte < 128) return value;
    }
  };
  const values: Buffer[] = [];
  while (at < message.length) {
    const [key, length] = [number(), number()];
    if (key % 8 !== 2) continue;
    if (key >> 3 === wanted) values.push(message.subarray(at, at + length));
    at += length;
  }
  return values;
}

/** A message whose fields 1, 2 and so on are these texts. */
export function encodeTexts(texts: readonly string[]): Buffer {
  const number = (value: number): number[] =>
    value < 128 ? [value] : [128 + (value % 128), ...number(value >> 7)];
  return Buffer.concat(
    texts.flatMap((text, at) => [
      Buffer.from([...number((at + 1) * 8 + 2), ...number(Buffer.byteLength(text))]),
      Buffer.from(text),
    ]),
  );
}
