/**
 * Whether two names of images have the same repository and tag, however they are spelled. Digests
 * do not count.
 */
export function isSameTag(a: string, b: string): boolean {
  return tagOf(a) === tagOf(b);
}

function tagOf(image: string): string {
  const name = image.replace(/@.*/, "").replace(/^(?:docker\.io\/)?(?:library\/)?/, "");
  return /:[^/]*$/.test(name) ? name : `${name}:latest`;
}
