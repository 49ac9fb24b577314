const PART_LENGTH = 3;

/**
 * Returns the trigrams (three-character substrings) of a text, which are its keys in the indexes
 * `id-part` and `name-part`. A text has all the trigrams of each of its substrings.
 */
export function textKeys(text: string): readonly string[] {
  const keys = new Set<string>();
  for (let at = 0; at + PART_LENGTH <= text.length; at++) {
    keys.add(text.slice(at, at + PART_LENGTH));
  }
  return [...keys];
}
