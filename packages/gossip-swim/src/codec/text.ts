// Every JavaScript runtime has these two, but the core is compiled without the types of any.
declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare const TextDecoder: new (
  label: string,
  options: object,
) => { decode(bytes: Uint8Array): string };

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/*
 * Go strings can contain any bytes. Bytes that are not UTF-8 are mapped to lone surrogates, U+DC80
 * to U+DCFF. So different bytes give different text, and encoding restores the original bytes.
 */
const escapeBase = 0xdc00;
const escaped = /[\udc80-\udcff]/u;

/**
 * Encodes text for the wire. Lone surrogates outside of U+DC80 to U+DCFF become the replacement
 * character.
 */
export function encodeText(text: string): Uint8Array {
  if (!escaped.test(text)) return encoder.encode(text);
  const bytes = Array.from(text).flatMap((letter) =>
    escaped.test(letter) ? letter.charCodeAt(0) - escapeBase : [...encoder.encode(letter)],
  );
  return Uint8Array.from(bytes);
}

/** Decodes a part of `bytes`. Accepts any bytes. */
export function decodeText(bytes: Uint8Array, start: number, end: number): string {
  const whole = decoder.decode(bytes.subarray(start, end));
  if (!whole.includes("\ufffd")) return whole;
  let text = "";
  for (let at = start; at < end;) {
    const lead = bytes[at] ?? 0;
    // The number of leading one bits is the length of a sequence.
    const sequence = bytes.subarray(at, Math.min(end, at + (Math.clz32(~(lead << 24)) || 1)));
    const letter = decoder.decode(sequence);
    const isValid = !letter.includes("\ufffd") || sequence.toHex() === "efbfbd";
    text += isValid ? letter : String.fromCharCode(escapeBase + lead);
    at += isValid ? sequence.length : 1;
  }
  return text;
}
