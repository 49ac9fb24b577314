/**
 * Sends one HTTP request: a POST of `json`, or else a GET. Resolves with the status. It follows no
 * redirect, reads no body, and rejects when the signal is aborted.
 */
export type CallWebhook = (
  request: { readonly url: string; readonly json?: string | undefined },
  signal: AbortSignal,
) => Promise<number>;
