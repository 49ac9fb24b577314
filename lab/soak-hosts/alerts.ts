import { join } from "node:path";
import { startOn } from "../bench/start-on.ts";
import { on } from "./data/laptop.ts";
import type { Machine } from "./machine.ts";
import { refuse } from "./run.ts";
import type { Swarm } from "./swarm.ts";

const PORT = 9_000;
/** The end of a problem that has returned is reported after 15 minutes. */
const REST_MS = 20 * 60_000;

interface Message {
  readonly id: string;
  readonly text: string;
  readonly began?: readonly { readonly key: string; readonly subject: string }[];
  readonly ended?: readonly { readonly key: string }[];
}

/** The swarm's webhook, on the laptop. */
export class Alerts {
  /** By their ids: a new leader may send one again. */
  readonly messages = new Map<string, string>();
  /** The subjects of the problems whose end has not arrived, by their keys. */
  readonly #open = new Map<string, string>();
  readonly #swarm: Swarm;
  #hasWaited = false;

  constructor(swarm: Swarm) {
    this.#swarm = swarm;
  }

  async start(): Promise<void> {
    const { laptop, managers, run } = this.#swarm;
    const receiver = [process.execPath, join(import.meta.dirname, "webhook.ts"), String(PORT)];
    startOn(laptop.host, receiver).output.on("line", (line) =>
      this.#take(JSON.parse(line) as Message),
    );
    await laptop.run(on(managers[0]!, "alert", "set", `http://${laptop.host.address}:${PORT}/`));
    await run.until("the webhook", () => laptop.run(on(managers[0]!, "alert", "test")));
  }

  /**
   * Call it before the machine is lost. Returns a wait for a message with this text. That takes
   * over a minute, so a campaign waits only once, and not for a machine that is still reported.
   */
  expect(text: string, { name }: Machine): () => Promise<void> {
    const isKnown = [...this.#open.values()].includes(`node ${name}`);
    if (this.#hasWaited || isKnown) return () => Promise.resolve();
    this.#hasWaited = true;
    const before = this.messages.size;
    return () =>
      this.#swarm.run.until(
        `a message with "${text}"`,
        () => {
          const hasCome = [...this.messages.values()]
            .slice(before)
            .some((each) => each.includes(text));
          return hasCome ? Promise.resolve() : Promise.reject(new Error("none has arrived"));
        },
        REST_MS,
      );
  }

  /** Managers with an old state do not know all that was reported. */
  forget(): void {
    this.#open.clear();
  }

  /** Without faults, each reported problem must be reported as ended. */
  checkAtRest(): Promise<void> {
    const check = async (): Promise<void> => {
      const { Open: open, Waiting: waiting } = await this.#swarm.ask(({ alerts }) =>
        alerts.inspect(),
      );
      refuse([
        ...open.map(({ Subject, Cause }) => `${Subject} is open: ${Cause}`),
        ...[...this.#open.values()].map((subject) => `the webhook lacks the end for ${subject}`),
        ...(waiting > 0 ? [`${waiting} messages wait`] : []),
      ]);
    };
    return this.#swarm.run.until("all alerts to end", check, REST_MS);
  }

  #take({ id, text, began = [], ended = [] }: Message): void {
    this.#swarm.run.note(`the webhook got: ${text}`);
    if (this.messages.has(id)) return;
    this.messages.set(id, text);
    for (const { key } of ended) this.#open.delete(key);
    for (const { key, subject } of began) this.#open.set(key, subject);
  }
}
