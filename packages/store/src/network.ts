import type { Transport } from "@waggle/transport";

/** The part of a transport that a member uses. */
export type Network = Pick<Transport, "dial" | "listen" | "close">;
