/** Connections to the other managers. */
export interface ManagerChannels {
  /**
   * Calls a method of another manager, where `Manager.answer` handles it. Calls to the same manager
   * keep their order. `timeoutMs` replaces the usual deadline.
   * @throws ControlError: the error of the other manager; `unavailable` if the call surely did not
   *   reach it; `unknown-outcome` if it may have.
   */
  call(
    raftId: number,
    method: string,
    params: unknown,
    options?: { readonly signal?: AbortSignal; readonly timeoutMs?: number },
  ): Promise<unknown>;
  /** Resolves if a manager responds at `address` (`host:port`). Rejects with the reason if not. */
  probe(address: string): Promise<void>;
}
