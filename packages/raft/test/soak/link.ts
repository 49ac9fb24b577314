import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";

/**
 * The way from one member to another, as a TCP relay: the one dials here, and is passed on to where
 * the other listens. Members answer over connections of their own, so this carries one direction.
 */
export class Link {
  readonly port: number;
  readonly #server: Server;
  readonly #passages: Set<Passage>;
  #isCut = false;

  private constructor(server: Server, passages: Set<Passage>) {
    this.port = (server.address() as AddressInfo).port;
    this.#server = server;
    this.#passages = passages;
  }

  /**
   * `target` is asked for the port at every connect: a member that was restarted has another one.
   */
  static async open(target: () => number): Promise<Link> {
    const passages = new Set<Passage>();
    const options = { allowHalfOpen: true, noDelay: true, pauseOnConnect: true };
    const server = createServer(options, (near) => {
      const passage: Passage = new Passage(near, {
        target,
        onGone: () => passages.delete(passage),
      });
      passages.add(passage);
      if (!link.#isCut) passage.resume();
    });
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen(0, "127.0.0.1", resolve);
    });
    const link = new Link(server, passages);
    return link;
  }

  /** Lets nothing pass, and tells nobody, as a pulled cable does. */
  cut(): void {
    this.#isCut = true;
    for (const passage of this.#passages) passage.hold();
  }

  /** Lets all pass again; what was sent meanwhile arrives now, late. */
  heal(): void {
    this.#isCut = false;
    for (const passage of this.#passages) passage.resume();
  }

  /** Breaks all connections; what was on its way is lost. */
  reset(): void {
    for (const passage of this.#passages) passage.destroy();
  }

  close(): void {
    this.#server.close();
    this.reset();
  }
}

interface PassagePorts {
  readonly target: () => number;
  readonly onGone: () => void;
}

/** One connection through a link; passes nothing at first. */
class Passage {
  readonly #near: Socket;
  readonly #ports: PassagePorts;
  #far: Socket | undefined;
  #isHeld = true;

  constructor(near: Socket, ports: PassagePorts) {
    this.#near = near;
    this.#ports = ports;
    this.#watch(near);
  }

  hold(): void {
    this.#isHeld = true;
    this.#near.unpipe();
    this.#far?.unpipe();
  }

  resume(): void {
    if (!this.#isHeld) return;
    this.#isHeld = false;
    if (this.#far === undefined) {
      const to = { host: "127.0.0.1", port: this.#ports.target() };
      this.#far = connect({ ...to, allowHalfOpen: true, noDelay: true });
      this.#watch(this.#far);
    }
    // An end that came while nothing passed is news only now.
    if (this.#near.destroyed || this.#far.destroyed) this.destroy();
    else this.#near.pipe(this.#far).pipe(this.#near);
  }

  destroy(): void {
    this.#near.destroy();
    this.#far?.destroy();
    this.#ports.onGone();
  }

  #watch(socket: Socket): void {
    socket.on("error", () => undefined);
    socket.on("close", () => {
      if (!this.#isHeld) this.destroy();
    });
  }
}
