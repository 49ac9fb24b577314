import { expect, test } from "vitest";
import { createTimeSlicer } from "../../src/http/time-slicer.ts";

const TURN_MS = 10;

function workFor(ms: number): void {
  const endMs = performance.now() + ms;
  while (performance.now() < endMs);
}

test("work that arrives together runs in order, with pauses for other work", async () => {
  const turns = createTimeSlicer(TURN_MS);
  const served: number[] = [];
  let otherTurns = 0;
  const serve = async (request: number): Promise<void> => {
    await turns.pause();
    workFor(TURN_MS);
    served.push(request);
  };
  const other = setInterval(() => (otherTurns += 1), 0);
  const requests: Promise<void>[] = [];
  for (let request = 0; request < 8; request++) {
    requests.push(serve(request));
    // Node.js also runs microtasks between two events.
    await Promise.resolve();
  }
  await Promise.all(requests);
  clearInterval(other);
  expect(served).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  expect(otherTurns).toBeGreaterThanOrEqual(5);
});

test("counts the time of work that waited, also if it begins after several promises", async () => {
  const turns = createTimeSlicer(TURN_MS);
  const happened: string[] = [];
  const serve = async (): Promise<void> => {
    await turns.pause();
    for (let step = 0; step < 10; step++) await Promise.resolve();
    workFor(TURN_MS);
    happened.push("work");
    setImmediate(() => happened.push("turn"));
  };
  await serve();
  await Promise.all([serve(), serve(), serve()]);
  expect(happened.join()).not.toContain("work,work,work");
});
