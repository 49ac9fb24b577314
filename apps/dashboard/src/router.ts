import { signal } from "@preact/signals";

/** The parts of the address after `#/`, such as `["services", ID, "logs"]`. */
export const route = signal<readonly string[]>([]);

const TOKEN_KEY = "token";

/**
 * Returns the access token from the link. It is stored for this tab only, never in a cookie, which
 * other ports would receive too.
 */
export function token(): string {
  return sessionStorage.getItem(TOKEN_KEY) ?? "";
}

/** The link to the current page at another manager. */
export function linkAt(origin: string): string {
  return `${origin}/#token=${token()}/${route.value.join("/")}`;
}

/**
 * Returns the link to a stack's page. The name is escaped, because a label can contain any text.
 */
export function pageOfStack(name: string): string {
  const escape = (character: string): string => `%${character.charCodeAt(0).toString(16)}`;
  return `#/stacks/${encodeURIComponent(name).replaceAll(/[.!~*'()]/g, escape)}`;
}

/**
 * Updates the route from the URL fragment, and returns whether it contained a token. The token
 * moves to session storage, so that screenshots and copied URLs do not reveal it.
 */
function readAddress(): boolean {
  const [first = "", ...parts] = location.hash.slice(1).split("/");
  const given = /^token=(\w+)$/.exec(first)?.[1];
  route.value = parts.filter((part) => /^[\w%-]+$/.test(part));
  if (given === undefined) return false;
  sessionStorage.setItem(TOKEN_KEY, given);
  history.replaceState(null, "", `#/${route.value.join("/")}`);
  return true;
}

readAddress();
addEventListener("hashchange", () => {
  if (readAddress()) location.reload();
});
