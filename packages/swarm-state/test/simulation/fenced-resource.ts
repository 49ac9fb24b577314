/** A system that checks fencing tokens, and reports it if they let two holders through. */
export class FencedResource {
  readonly #report: (violation: string) => void;
  #token = 0;
  #holder: object | undefined;

  constructor(report: (violation: string) => void) {
    this.#report = report;
  }

  /** Returns whether the write was accepted. */
  write(holder: { readonly token: number }): boolean {
    if (holder.token < this.#token) return false;
    if (holder.token === this.#token && holder !== this.#holder) {
      this.#report(`two holders have the token ${holder.token}`);
    }
    [this.#token, this.#holder] = [holder.token, holder];
    return true;
  }
}
