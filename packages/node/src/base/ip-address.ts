import { isIP } from "node:net";

/** The address of all local ports of tasks. */
export const LOOPBACK = "127.0.0.1";

/** Whether only this machine can reach the address. */
export function isLoopback(address: string): boolean {
  return /^(::ffff:)?127\.|^::1$/i.test(address);
}

/** Whether the address means all addresses of the machine. */
export function isUnspecified(address: string): boolean {
  return address === "0.0.0.0" || (isIP(address) === 6 && /^[0:]+$/.test(address));
}
