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
  readonly atMs: number;
  status: "pending" | "ready" | "invalid" | "valid";
  chain?: string;
}

export function acmeError(code: string, message: string, more: object = {}): Error {
  return Object.assign(new Error(message), { code, ...more });
}

/** An authority with the limits of Let's Encrypt, and the DNS and the web around it. `clock` has the true time. */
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
  /** What the leader gets from its own node. The authority reaches the node in any case. */
  hairpinError: string | undefined;
  window: AcmePort["renewalWindow"] = () => Promise.resolve(undefined);
  /** Runs before each call to the authority, and may throw. */
  before: (call: string) => void = () => undefined;
  /** Runs after the authority has acted, and before its answer arrives. */
  after: (call: string) => void = () => undefined;
  readonly #clock: Clock;
  readonly #systemMs: () => number;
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
    const call = async <T>(name: string, act: () => T): Promise<Awaited<T>> => {
      this.calls++;
      await this.#wait(100, signal);
      this.before(name);
      const result = await act();
      this.after(name);
      await this.#wait(100, signal);
      return result;
    };
    return {
      terms: () =>
        Promise.resolve({ termsUrl: `${directoryUrl}/terms`, needsExternalAccount: false }),
      register: () => Promise.resolve(`${directoryUrl}/account/${key.slice(11)}`),
      createOrder: ([host]) => call("create", () => this.#create(host!)),
      advanceOrder: (order) => call("advance", () => this.#advance(order, directoryUrl)),
      renewalWindow: (chain) => call("window", () => this.window(chain)),
    };
  }

  #create(host: string): string {
    this.#limit("orders", this.orders, 3 * HOUR, 300);
    return String(this.orders.push({ host, atMs: this.#clock.now(), status: "pending" }) - 1);
  }

  #advance(
    { url, key }: { url: string; key: string },
    issuerName: string,
  ): { chain?: string | undefined } {
    const order = this.orders[Number(url)]!;
    const { host, status } = order;
    const atMs = this.#clock.now();
    const own = (each: { host: string }): boolean => each.host === host;
    if (status === "valid") return { chain: order.chain };
    if (status === "invalid")
      throw acmeError("order-failed", "wrong answer", { type: "unauthorized" });
    if (atMs - order.atMs > 7 * DAY) throw acmeError("order-failed", "the order has expired");
    if (status === "pending") {
      order.status = this.dns.get(host)?.includes(NODE_ADDRESS) === false ? "invalid" : "ready";
      if (order.status === "ready") return {};
      this.failedValidations.push({ host, atMs });
      this.#limit(`validations of ${host}`, this.failedValidations.filter(own), HOUR, 5);
      return {};
    }
    this.#limit(`certificates of ${host}`, this.issued.filter(own), 7 * DAY, 5);
    const certificate = this.#sign({ host, key, issuerName }, atMs, this.lifetimeMs);
    this.issued.push({ ...certificate, atMs });
    Object.assign(order, { status: "valid", chain: JSON.stringify(certificate) });
    return {};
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
