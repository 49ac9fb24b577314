import type { Address } from "../address.ts";
import { isTransportError, type TransportErrorCode } from "../errors.ts";
import type { Connection, Transport } from "../transport.ts";

/** Two transports that can reach each other, new for each case. */
export interface ComplianceNetwork {
  readonly left: Transport;
  readonly right: Transport;
  /** Where `left` can listen and bind; port 0. */
  readonly leftAddress: Address;
  /** Where `right` can listen and bind; port 0. */
  readonly rightAddress: Address;
  /** The limits of both sides, in bytes and frames. Small limits make the cases fast. */
  readonly limits: {
    readonly frameBytesMax: number;
    readonly datagramBytesMax: number;
    readonly outboundBytesMax: number;
  };
  /** Called after the case, when both transports are closed. */
  teardown?(): Promise<void>;
}

/** Creates the network for one case. */
export type ComplianceSetup = () => Promise<ComplianceNetwork>;

/** A requirement for every transport. */
export interface ComplianceCase {
  readonly name: string;
  /**
   * Resolves if the transport meets the requirement. Otherwise, rejects with
   * {@link ComplianceFailure} or an error of the transport.
   */
  run(context: { readonly setup: ComplianceSetup }): Promise<void>;
}

/** The transport does not meet a requirement. */
export class ComplianceFailure extends Error {
  override readonly name = "ComplianceFailure";
}

/** How long a case waits for an expected event, in milliseconds. */
const WAIT_MS_MAX = 5_000;

/** Creates a case. Closes both transports at the end. */
export function complianceCase(
  name: string,
  body: (network: ComplianceNetwork) => Promise<void>,
): ComplianceCase {
  return {
    name,
    run: async ({ setup }) => {
      const network = await setup();
      try {
        await body(network);
      } finally {
        await Promise.all([network.left.close(), network.right.close()]);
        await network.teardown?.();
      }
    },
  };
}

/** Fails the case if the condition is false. */
export function expect(condition: boolean, message: string): asserts condition {
  if (!condition) throw new ComplianceFailure(message);
}

/** The code of a TransportError, or the text of another error. */
export function codeOf(error: unknown): string {
  return isTransportError(error) ? error.code : String(error);
}

/** Fails the case unless the promise rejects with a TransportError with one of these codes. */
export async function expectRejection(
  promise: Promise<unknown>,
  ...codes: readonly TransportErrorCode[]
): Promise<void> {
  const outcome = await within(
    promise.then(() => "no error", codeOf),
    "a rejection",
  );
  expect(
    (codes as readonly string[]).includes(outcome),
    `expected ${codes.join(" or ")}, got ${outcome}`,
  );
}

/** Fails the case unless the call throws a TransportError with this code. */
export function expectThrow(run: () => void, code: TransportErrorCode): void {
  try {
    run();
  } catch (error) {
    expect(
      isTransportError(error) && error.code === code,
      `expected ${code}, got ${String(error)}`,
    );
    return;
  }
  throw new ComplianceFailure(`expected ${code}, nothing was thrown`);
}

/** Waits for a promise with a timeout. */
export async function within<T>(promise: Promise<T>, what: string): Promise<T> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(
    () => reject(new ComplianceFailure(`${what} did not come within ${WAIT_MS_MAX} ms`)),
    WAIT_MS_MAX,
  );
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}

/** Listens on the right side, dials from the left one, and returns both ends. */
export async function connectPair(
  network: ComplianceNetwork,
  protocol = "test/1",
): Promise<{ near: Connection; far: Connection; address: Address }> {
  const accepted = Promise.withResolvers<Connection>();
  const listener = await network.right.listen({
    address: network.rightAddress,
    onConnection: accepted.resolve,
  });
  const near = await within(network.left.dial(listener.address, { protocol }), "the dial");
  const far = await within(accepted.promise, "the accepted connection");
  return { near, far, address: listener.address };
}

/** Returns the next frame, or undefined at the end. */
export async function nextFrame(connection: Connection): Promise<Uint8Array | undefined> {
  const result = await within(connection.frames[Symbol.asyncIterator]().next(), "a frame");
  return result.done === true ? undefined : result.value;
}

/** Returns bytes that depend on their number and length, so that mix-ups are detected. */
export function pattern(seed: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  for (let at = 0; at < length; at++) bytes[at] = (seed * 31 + at * 7) & 0xff;
  return bytes;
}

/** Whether two byte arrays are equal. */
export function sameBytes(left: Uint8Array | undefined, right: Uint8Array): boolean {
  return left?.length === right.length && right.every((byte, at) => left[at] === byte);
}
