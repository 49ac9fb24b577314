import { dropPromise } from "../helpers/values.ts";

/** Work that calls a schema. It yields a promise to await it. */
export type Steps<T> = Generator<PromiseLike<unknown>, T, unknown>;

/** Runs the work. It stays synchronous unless a step yields a promise. */
export function runSteps<T>(
  steps: Steps<T>,
  step: IteratorResult<PromiseLike<unknown>, T> = steps.next(),
): T | Promise<T> {
  if (step.done === true) return step.value;
  return Promise.resolve(step.value).then(
    (answer) => runSteps(steps, steps.next(answer)),
    (error: unknown) => runSteps(steps, steps.throw(error)),
  );
}

/** Runs the work, and also returns whether it had to wait. */
export function* noteWaiting<T>(steps: Steps<T>): Steps<{ value: T; hasWaited: boolean }> {
  const first = steps.next();
  if (first.done === true) return { value: first.value, hasWaited: false };
  return { value: (yield Promise.resolve(runSteps(steps, first))) as T, hasWaited: true };
}

/** Runs the work synchronously. Each promise that it yields counts as rejected. */
export function runWithoutWaiting(steps: Steps<void>): void {
  let step = steps.next();
  while (step.done !== true) {
    dropPromise(step.value);
    step = steps.throw(new Error("it is asynchronous"));
  }
}
