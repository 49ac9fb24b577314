import type { AcmeAccess, AcmePort, Clock, IssuerPort } from "../../../src/index.ts";

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
export const NODE_ADDRESS = "192.0.2.1";

/** What a fake certificate says. Its chain is this as JSON. */
export interface FakeCertificate {
  readonly host: string;
  readonly key: string;
  readonly issuerName: string;
  readonly serial: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

interface Order {
  readonly host: string;
  readonly account: string;
  readonly atMs: number;
  /** The chain of the certificate that it replaces. */
  readonly replaces: string | undefined;
  status: "pending" | "ready" | "processing" | "invalid" | "valid";
  /** When its validation or its finalization ends. */
  doneAtMs?: number | undefined;
  chain?: string;
}

const ORDER_LIFETIME_MS = 7 * DAY;
const AUTHORIZATION_LIFETIME_MS = 30 * DAY;

/** Around two thirds of the validity; around the half if that is less than 10 days. */
export const usualWindow: AcmePort["renewalWindow"] = (chain) => {
  const { notBeforeMs, notAfterMs } = JSON.parse(chain) as FakeCertificate;
  const validityMs = notAfterMs - notBeforeMs;
  const idealMs = notAfterMs - validityMs / (validityMs < 10 * DAY ? 2 : 3);
  const [startMs, endMs] = [idealMs - validityMs / 100, idealMs + validityMs / 100];
  return Promise.resolve({ startMs, endMs, retryAfterMs: 6 * HOUR });
};

export function acmeError(code: string, message: string, more: object = {}): Error {
  return Object.assign(new Error(message), { code, ...more });
}

export function unknownOrder(): Error {
  return acmeError("refused", "no such order", { type: "malformed", status: 404 });
}

/**
 * An authority with the limits of Let's Encrypt, and the DNS and the web around it. `clock` has the
 * true time. As there, validations and finalizations take time, open orders and valid
 * authorizations are used again, and an expired order is unknown.
 */
export class FakeIssuer implements IssuerPort {
  /** Names that are missing here point to the node. */
  readonly dns = new Map<string, readonly string[]>();
  readonly orders: Order[] = [];
  readonly issued: (FakeCertificate & { readonly atMs: number })[] = [];
  readonly failedValidations: { readonly host: string; readonly atMs: number }[] = [];
  /** The limits that a client has exceeded. */
  readonly violations: string[] = [];
  calls = 0;
  lifetimeMs = 90 * DAY;
  validationMs = 3_000;
  /** The keys of accounts that the authority refuses. */
  readonly deactivated = new Set<string>();
  /** What the leader gets from its own node. The authority reaches the node in any case. */
  hairpinError: string | undefined;
  window: AcmePort["renewalWindow"] = () => Promise.resolve(undefined);
  /** Runs before each call to the authority, and may throw. */
  before: (call: string) => void = () => undefined;
  /** Runs after the authority has acted, and before its answer arrives. */
  after: (call: string) => void = () => undefined;
  readonly #clock: Clock;
  readonly #systemMs: () => number;
  /** By account and name. */
  readonly #validatedAtMs = new Map<string, number>();
  #serial = 0;

  constructor(clock: Clock, systemMs: () => number) {
    this.#clock = clock;
    this.#systemMs = systemMs;
  }

  createKey = (): string => `secret-key-${++this.#serial}`;
  thumbprint = (): string => "thumbprint";
  createRoot = (name: string) => ({ certificate: name, key: this.createKey() });
  read = (chain: string) => {
    const { issuerName, serial, notBeforeMs, notAfterMs } = JSON.parse(chain) as FakeCertificate;
    return { issuerName, serial, notBeforeMs, notAfterMs };
  };

  issue(_root: unknown, host: string) {
    const key = this.createKey();
    return {
      certificate: JSON.stringify(
        this.#sign({ host, key, issuerName: "own" }, this.#systemMs(), 90 * DAY),
      ),
      key,
    };
  }

  resolve = (host: string) => Promise.resolve(this.dns.get(host) ?? [NODE_ADDRESS]);

  fetch: IssuerPort["fetch"] = async ({ address, path }, signal) => {
    if (address === "192.0.2.99") await this.#wait(DAY, signal);
    if (address !== NODE_ADDRESS) return { status: 404, body: "" };
    if (this.hairpinError !== undefined) throw acmeError(this.hairpinError, "failed");
    return { status: 200, body: `${path.split("/").at(-1)}.thumbprint` };
  };

  connect({ directoryUrl, key }: AcmeAccess, signal: AbortSignal): AcmePort {
    const requireAccount = (): void => {
      if (this.deactivated.has(key)) {
        throw acmeError("refused", "Account is not valid", { type: "unauthorized", status: 403 });
      }
    };
    const call = async <T>(name: string, act: () => T): Promise<Awaited<T>> => {
      this.calls++;
      await this.#wait(100, signal);
      this.before(name);
      requireAccount();
      const result = await act();
      this.after(name);
      await this.#wait(100, signal);
      return result;
    };
    return {
      terms: () =>
        Promise.resolve({ termsUrl: `${directoryUrl}/terms`, needsExternalAccount: false }),
      register: () =>
        Promise.resolve()
          .then(requireAccount)
          .then(() => `${directoryUrl}/account/${key.slice(11)}`),
      createOrder: ([host], replaces) => call("create", () => this.#create(key, host!, replaces)),
      advanceOrder: (order) => call("advance", () => this.#advance(order, directoryUrl)),
      renewalWindow: (chain) => call("window", () => this.window(chain)),
    };
  }

  #create(account: string, host: string, replaces: string | undefined): string {
    const atMs = this.#clock.now();
    const alive = this.orders.filter(
      (each) =>
        each.host === host && each.account === account && atMs - each.atMs <= ORDER_LIFETIME_MS,
    );
    const open = alive.find(({ status }) => status === "pending" || status === "ready");
    if (open !== undefined) return String(this.orders.indexOf(open));
    // The client repeats the request without the field if the authority refuses it.
    const isReplaced = alive.some(
      (each) => each.replaces === replaces && each.status !== "invalid",
    );
    const validatedAtMs = this.#validatedAtMs.get(`${account} ${host}`) ?? -Infinity;
    const status = atMs - validatedAtMs < AUTHORIZATION_LIFETIME_MS ? "ready" : "pending";
    this.#limit("orders", this.orders, 3 * HOUR, 300);
    const order = {
      host,
      account,
      atMs,
      replaces: isReplaced ? undefined : replaces,
      status,
    } as const;
    return String(this.orders.push(order) - 1);
  }

  #advance(
    { url, key, isOverdue }: Parameters<AcmePort["advanceOrder"]>[0],
    issuerName: string,
  ): Awaited<ReturnType<AcmePort["advanceOrder"]>> {
    const order = this.orders[Number(url)]!;
    const { host } = order;
    const atMs = this.#clock.now();
    if (atMs - order.atMs > ORDER_LIFETIME_MS) throw unknownOrder();
    if (order.status === "pending") this.#validate(order, isOverdue === true);
    if (order.status === "invalid") {
      throw acmeError("order-failed", "wrong answer", { type: "unauthorized" });
    }
    if (order.status === "ready") {
      const own = this.issued.filter((each) => each.host === host);
      this.#limit(`certificates of ${host}`, own, 7 * DAY, 5);
      const certificate = this.#sign({ host, key, issuerName }, atMs, this.lifetimeMs);
      this.issued.push({ ...certificate, atMs });
      const chain = JSON.stringify(certificate);
      Object.assign(order, { status: "processing", doneAtMs: atMs + 1_000, chain });
    }
    if (order.status === "pending") return {};
    if (atMs < order.doneAtMs!) return { retryAfterMs: 3_000 };
    order.status = "valid";
    return { chain: order.chain };
  }

  #validate(order: Order, isOverdue: boolean): void {
    const { host, account } = order;
    const atMs = this.#clock.now();
    order.doneAtMs ??= atMs + this.validationMs;
    const isDone = atMs >= order.doneAtMs;
    if (isDone && this.dns.get(host)?.includes(NODE_ADDRESS) !== false) {
      order.status = "ready";
      this.#validatedAtMs.set(`${account} ${host}`, atMs);
    } else if (isDone || isOverdue) {
      order.status = "invalid";
      this.failedValidations.push({ host, atMs });
      const own = this.failedValidations.filter((each) => each.host === host);
      this.#limit(`validations of ${host}`, own, HOUR, 5);
    }
  }

  #limit(what: string, events: readonly { atMs: number }[], windowMs: number, max: number): void {
    const recent = events.filter(({ atMs }) => this.#clock.now() - atMs < windowMs);
    if (recent.length >= max) this.violations.push(what);
  }

  #sign(
    names: Pick<FakeCertificate, "host" | "key" | "issuerName">,
    atMs: number,
    lifetimeMs: number,
  ): FakeCertificate {
    const serial = (++this.#serial * 40_503).toString(16);
    return { ...names, serial, notBeforeMs: atMs - HOUR, notAfterMs: atMs - HOUR + lifetimeMs };
  }

  #wait(delayMs: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const cancel = this.#clock.setTimer(delayMs, resolve);
      const abort = (): void => {
        cancel();
        reject(new Error("aborted"));
      };
      if (signal.aborted) abort();
      else signal.addEventListener("abort", abort);
    });
  }
}
