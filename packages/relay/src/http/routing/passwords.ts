import { createHash, randomBytes } from "node:crypto";
import type { Route } from "../../http-types.ts";
import { BCRYPT_COST_MAX, KNOWN_PASSWORDS_MAX, PASSWORD_CHECKS_MAX } from "../../limits.ts";
import { type LocalResponse, REFUSALS } from "../local-responses.ts";
import { Quota } from "../fair-share.ts";
import type { PasswordProcess } from "./password-process.ts";

/** The refusal, or `undefined` if the password is right. */
type AuthResult = LocalResponse | undefined;

/**
 * The users of one route. Passwords are cached only as salted digests of the `authorization`
 * header.
 */
interface Users {
  readonly htpasswd: string;
  readonly hashes: ReadonlyMap<string, string>;
  readonly right: Set<string>;
  readonly pending: Map<string, Promise<AuthResult>>;
  /**
   * The route's latest check. Each route has at most one in the shared queue, so routes are served
   * round-robin.
   */
  last: Promise<unknown>;
}

const LINE = /^([^#:][^:]*):(\$2[aby]\$(\d\d)\$[\d./A-Za-z]{53})$/;
const BCRYPT_COST_MIN = 4;

/** Checks basic authentication. A correct password is compared with its hash only once. */
export class BasicAuthenticator {
  readonly #process: Pick<PasswordProcess, "compare">;
  readonly #byRoute = new Map<string, Users>();
  readonly #waiting = new Quota(PASSWORD_CHECKS_MAX, 4);
  readonly #salt = randomBytes(16);
  #queue: Promise<unknown> = Promise.resolve();

  constructor(process: Pick<PasswordProcess, "compare">) {
    this.#process = process;
  }

  forget(routeId: string): void {
    this.#byRoute.delete(routeId);
  }

  check(route: Route, authorization: string, client: string): AuthResult | Promise<AuthResult> {
    const users = this.#usersOf(route);
    const digest = createHash("sha256").update(this.#salt).update(authorization).digest("base64");
    if (users.right.has(digest)) return undefined;
    const pending = users.pending.get(digest);
    if (pending !== undefined) return pending;

    const encoded = /^basic +([\d+/=a-z]{1,1024})$/i.exec(authorization)?.[1] ?? "";
    const [, name, password = ""] =
      /^([^:]*):(.*)$/s.exec(Buffer.from(encoded, "base64").toString()) ?? [];
    const [anyHash] = users.hashes.values();
    if (name === undefined || anyHash === undefined) return REFUSALS.password;
    if (!this.#waiting.take(route.id, client)) return REFUSALS.manyPasswords;
    const hash = users.hashes.get(name);
    const question = { password, hash: hash ?? anyHash, isKnown: hash !== undefined };
    const verdict = users.last.then(async () => {
      const compared = this.#queue.then(() => this.#process.compare(question));
      this.#queue = compared;
      const isRight = await compared;
      this.#waiting.release(route.id, client);
      users.pending.delete(digest);
      if (isRight !== true) return isRight === false ? REFUSALS.password : REFUSALS.noCheck;
      const [oldest = ""] = users.right.add(digest);
      if (users.right.size > KNOWN_PASSWORDS_MAX) users.right.delete(oldest);
      return undefined;
    });
    users.last = verdict;
    users.pending.set(digest, verdict);
    return verdict;
  }

  #usersOf({ id, htpasswd = "" }: Route): Users {
    const known = this.#byRoute.get(id);
    if (known?.htpasswd === htpasswd) return known;
    const hashes = new Map<string, string>();
    for (const line of htpasswd.split("\n")) {
      const [, name = "", hash = "", cost] = LINE.exec(line.trim()) ?? [];
      if (Number(cost) >= BCRYPT_COST_MIN && Number(cost) <= BCRYPT_COST_MAX) {
        hashes.set(name, hash);
      }
    }
    const users: Users = {
      htpasswd,
      hashes,
      right: new Set(),
      pending: new Map(),
      last: Promise.resolve(),
    };
    this.#byRoute.set(id, users);
    return users;
  }
}
