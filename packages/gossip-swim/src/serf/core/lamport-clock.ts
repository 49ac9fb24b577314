/** Serf's logical clock: a response has a later time than the message that it answers. */
export class LamportClock {
  #time = 1;

  get time(): number {
    return this.#time;
  }

  /** Returns the time for a new message. */
  next(): number {
    this.#time += 1;
    return this.#time - 1;
  }

  /** Updates the clock with the time of a received message. */
  witness(time: number): void {
    if (time >= this.#time) this.#time = time + 1;
  }
}
