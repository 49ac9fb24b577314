import { createAlertReconciler } from "../../../src/features/alerts/reconciler.ts";
import { type CallWebhook, createControlApi, type FailingWork } from "../../../src/index.ts";
import { silentLogger } from "../../../src/logger.ts";
import { startReconcilers } from "../../../src/loop/reconcilers.ts";
import { StagedSwarm } from "../../explain/staged-swarm.ts";

export const WEBHOOK = "https://chat.example/hooks/SECRET";

export interface Message {
  readonly text: string;
  readonly began?: readonly { readonly subject: string; readonly cause: string }[];
  readonly ended?: Message["began"];
}

/** A staged swarm whose leader has a webhook. */
export async function startAlertedSwarm(nodes?: string[]) {
  const swarm = await StagedSwarm.start(nodes);
  const { store, clock } = swarm;
  const messages: Message[] = [];
  const failing: FailingWork[] = [];
  const receiver = { heartbeats: 0, answer: (_json: string): number => 200 };
  const callWebhook: CallWebhook = ({ json }) => {
    const status = json === undefined ? 200 : receiver.answer(json);
    if (json === undefined) receiver.heartbeats++;
    else if (status === 200) messages.push(JSON.parse(json) as Message);
    return Promise.resolve(status);
  };
  let serial = 0;
  const loading: Promise<unknown>[] = [];
  const context = {
    store,
    clock,
    callWebhook,
    systemClock: clock,
    logger: silentLogger,
    newId: () => `message${String(++serial).padStart(18, "0")}`,
    load: <T>(code: Promise<T>) => {
      loading.push(code);
      return code;
    },
    barrier: () => Promise.resolve(),
    managers: () => new Map(),
    membership: { canRemoveManager: () => true },
    failingWork: () => [...failing, ...running.failingWork()],
  };
  const running: ReturnType<typeof startReconcilers> = startReconcilers(
    [createAlertReconciler(context)!],
    context,
  );
  const api = createControlApi(context);
  await api.setAlerts({ urls: { webhook: WEBHOOK } });
  await swarm.pass();
  // Virtual time must not pass while the code of the alerts is loaded.
  await Promise.all(loading);
  return {
    swarm,
    api,
    messages,
    failing,
    receiver,
    /** Lets this many seconds pass. */
    wait: (seconds: number) => swarm.pass(seconds * 1_000, Math.ceil(seconds / 2.5)),
    /** For each message, `+SUBJECT` for what began and `-SUBJECT` for what ended. */
    posted: () =>
      messages.map(({ began = [], ended = [] }) =>
        [
          ...began.map(({ subject }) => `+${subject}`),
          ...ended.map(({ subject }) => `-${subject}`),
        ].join(" "),
      ),
  };
}
