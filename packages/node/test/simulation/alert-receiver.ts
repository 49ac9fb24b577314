import type { Random } from "@waggle/simkit";
import type { CallWebhook } from "@waggle/swarm-manager";
import { defaultServiceSpec, defaultTaskSpec } from "@waggle/swarm-state";
import type { SimulatedSwarm } from "../../src/testing/index.ts";

export const ALERT_URLS = {
  webhook: "https://user:SECRET@chat.example/hooks/SECRET",
  heartbeat: "https://monitor.example/SECRET",
};

/**
 * The longest time from a change until its message, with a change of leader and failed requests.
 */
const TOLD_MS = 240_000;

interface Listed {
  readonly key: string;
  readonly subject: string;
  readonly cause: string;
}

export interface Message {
  readonly text: string;
  readonly id: string;
  readonly status: string;
  readonly began: readonly Listed[];
  readonly ended: readonly Listed[];
}

/**
 * Records alerts and heartbeats. Checks that the start and end of each alert alternate, and that
 * only the last message is repeated.
 */
export class AlertReceiver {
  /** Without repetitions. */
  readonly messages: Message[] = [];
  readonly open = new Map<string, Listed>();
  repetitions = 0;
  heartbeats = 0;
  /**
   * The status of the next answer of the webhook. `hang`: no answer. `lose`: no answer, but the
   * message arrives.
   */
  answer: () => number | "hang" | "lose" = () => 200;
  readonly #fail: (text: string) => void;

  constructor(fail: (text: string) => void) {
    this.#fail = fail;
  }

  readonly onWebhook: CallWebhook = ({ url, json }) => {
    if (url === ALERT_URLS.heartbeat) this.heartbeats++;
    const answer = json === undefined ? 200 : this.answer();
    if (json !== undefined && (answer === 200 || answer === "lose")) this.#record(json);
    return typeof answer === "number" ? Promise.resolve(answer) : new Promise(() => undefined);
  };

  #record(json: string): void {
    const message = JSON.parse(json) as Message;
    if (json.includes("SECRET")) this.#fail(`a message has a secret: ${json}`);
    if (message.id === this.messages.at(-1)?.id) {
      this.repetitions++;
      return;
    }
    if (this.messages.some(({ id }) => id === message.id)) this.#fail(`out of order: ${json}`);
    this.messages.push(message);
    for (const { key } of message.ended) {
      if (!this.open.delete(key)) this.#fail(`${key} ends, but has not begun`);
    }
    for (const alert of message.began) {
      if (this.open.has(alert.key)) this.#fail(`${alert.key} begins twice`);
      this.open.set(alert.key, alert);
    }
  }
}

interface Options {
  readonly swarm: SimulatedSwarm;
  readonly random: Random;
  readonly receiver: AlertReceiver;
  readonly count: (what: string) => void;
}

/**
 * In an idle swarm, a service cannot run for a while. The leader may crash meanwhile. Returns what
 * went wrong.
 */
export async function checkLastingProblem(options: Options): Promise<string | undefined> {
  const { swarm, random, receiver, count } = options;
  const until = async (isTrue: () => boolean): Promise<boolean> => {
    const endMs = swarm.nowMs + TOLD_MS;
    while (!isTrue() && swarm.nowMs < endMs) await swarm.advance(500);
    return isTrue();
  };
  const view = () => swarm.leader?.manager?.store.view();
  const alerts = () => [...(view()?.list("alerts") ?? [])][0];
  count("alert of a lasting problem");
  const plain = defaultTaskSpec({ image: "process", args: ["true"] });
  const task = { ...plain, placement: { ...plain.placement, constraints: ["node.id==none"] } };
  const spec = defaultServiceSpec({ name: "unplaceable", task });
  const { id } = await swarm.settle(swarm.leader!.manager!.control.createService({ spec }));
  const key = `service/${id}/tasks`;
  let faults = random.integer(3);
  receiver.answer = () => (faults-- > 0 ? random.pick([500, "hang", "lose"] as const) : 200);
  if (!(await until(() => receiver.open.has(key)))) return "a lasting problem is not posted";
  const isLocked = [...view()!.list("cluster")][0]?.spec.autolock === true;
  if (!isLocked && random.chance(0.7)) {
    count("the leader crashes during an alert");
    const leader = swarm.leader!;
    leader.crash("process");
    await swarm.settle(leader.start());
    await swarm.advance(random.range(15_000, 80_000));
  }
  if (!receiver.open.has(key)) return "an alert ends, although its problem lasts";
  await swarm.settle(swarm.leader!.manager!.control.removeService({ id }));
  const isAtRest = (): boolean =>
    alerts()?.waiting.length === 0 &&
    ![...receiver.open.keys()].some((each) => each === key || each.startsWith("node/"));
  if (!(await until(isAtRest))) return `alerts stay open: ${[...receiver.open.keys()].join()}`;
  const stored = alerts()!.open.map((each) => each.key);
  if (stored.join() !== [...receiver.open.keys()].join()) {
    return `the receiver does not have the open alerts ${stored.join()}`;
  }
  const posts = receiver.messages.filter(({ began }) => began.some((each) => each.key === key));
  return posts.length === 1 ? undefined : `a problem is posted ${posts.length} times`;
}
