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
