import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { connection, RequestError } from "../data/request.ts";
import { leaderId } from "../data/swarm.ts";
import { messageOf } from "../format.ts";
import { ErrorText } from "../parts/basics.tsx";
import type { Action, Preview } from "./actions.ts";
import { Differences } from "./differences.tsx";
import { Plan, StackPlan } from "./plans.tsx";

/** The debounce delay, so that typing a number triggers one preview instead of one per digit. */
const TYPING_MS = 200;

const openAction = signal<Action | undefined>(undefined);
const lastApplied = signal<Preview | undefined>(undefined);

export function ActionButton(props: {
  readonly action: Action;
  readonly children: ComponentChildren;
}) {
  return (
    <button
      disabled={connection.value !== "live" || leaderId.value === ""}
      onClick={() => (openAction.value = props.action)}
    >
      {props.children}
    </button>
  );
}

/** Shows what an action would change, and applies it when the user confirms. */
export function ActionDialog() {
  return openAction.value === undefined ? null : <Dialog action={openAction.value} />;
}

function Dialog({ action }: { readonly action: Action }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [replicas, setReplicas] = useState(String(action.replicas ?? 0));
  const [attempt, setAttempt] = useState(0);
  const [failure, setFailure] = useState<string | undefined>(undefined);
  const [isBusy, setBusy] = useState(false);
  const { preview, error } = usePreview(action, replicas, attempt);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const canApply = preview !== undefined && !isEmpty(preview) && !isBusy;
  const apply = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (!canApply) return;
    setBusy(true);
    try {
      await preview.apply();
      lastApplied.value = preview;
      dialog.current?.close();
    } catch (cause) {
      setFailure(describeFailure(cause));
      setAttempt(attempt + 1);
      setBusy(false);
    }
  };
  return (
    <dialog ref={dialog} onClose={() => (openAction.value = undefined)} aria-labelledby="action">
      <form onSubmit={(event) => void apply(event)}>
        <h2 id="action">{action.title}</h2>
        {action.replicas !== undefined && (
          <label class="words">
            Replicas
            <input
              type="number"
              min="0"
              required
              value={replicas}
              onInput={({ currentTarget }) => setReplicas(currentTarget.value)}
            />
          </label>
        )}
        <ErrorText error={error ?? failure} />
        <div class="preview">
          <p role="status">
            <strong>{error === undefined && summaryOf(preview)}</strong>
          </p>
          <Differences changes={preview?.changes ?? []} />
          {preview?.plan !== undefined && <Plan plan={preview.plan} />}
          {preview?.stackPlan !== undefined && <StackPlan plan={preview.stackPlan} />}
          {preview?.note !== undefined && <p class="muted">{preview.note}</p>}
        </div>
        <div class="buttons">
          <button type="button" onClick={() => dialog.current?.close()}>
            Cancel
          </button>
          <button class="primary" disabled={!canApply}>
            {action.verb}
          </button>
        </div>
      </form>
    </dialog>
  );
}

/** Loads an action's preview. Returns nothing until the preview matches the current arguments. */
function usePreview(
  action: Action,
  replicas: string,
  attempt: number,
): { preview?: Preview; error?: string } {
  const key = `${replicas} ${attempt}`;
  const [state, setState] = useState<{ key?: string; preview?: Preview; error?: string }>({});
  const isNumber = /^\d+$/.test(replicas);
  useEffect(() => {
    if (!isNumber) return undefined;
    let isCurrent = true;
    const load = async (): Promise<void> => {
      const result = await action.preview(Number(replicas)).then(
        (preview) => ({ preview }),
        (error: unknown) => ({ error: messageOf(error) }),
      );
      if (isCurrent) setState({ key, ...result });
    };
    const timer = setTimeout(() => void load(), state.key === undefined ? 0 : TYPING_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [key]);
  if (!isNumber) return { error: "Enter a whole number, 0 or more." };
  return state.key === key ? state : {};
}

function isEmpty({ changes, stackPlan }: Preview): boolean {
  return (changes ?? stackPlan?.Changes)?.length === 0;
}

function summaryOf(preview: Preview | undefined): string {
  if (preview === undefined) return "Computing what would change…";
  return isEmpty(preview) ? "Nothing would change." : (preview.plan?.Summary ?? "");
}

function describeFailure(cause: unknown): string {
  if (!(cause instanceof RequestError)) {
    return "The manager did not answer. The change may have been made.";
  }
  if (cause.reason !== "out-of-sequence") return cause.message;
  return "The spec was changed after the preview. Nothing changed. This is the new preview.";
}

/** Reports the last action and offers to undo it, until the user closes the notice. */
export function ActionNotice() {
  const applied = lastApplied.value;
  return (
    <div class="outcome" role="status">
      {applied !== undefined && (
        <p class="words">
          {applied.done}
          {applied.undo !== undefined && <ActionButton action={applied.undo}>Undo</ActionButton>}
          <button onClick={() => (lastApplied.value = undefined)}>Close</button>
        </p>
      )}
    </div>
  );
}
