import { randomUUID } from "node:crypto";
import { messageOf } from "@waggle/node/internal";
import { refuse } from "./run.ts";
import type { Swarm } from "./swarm.ts";

/** It is never deployed. */
const STACK = "settings";
const PAUSE_MS = 3_000;

/**
 * Two colleagues store variables at the same time, until `isOver`. Then the swarm must have each
 * confirmed one.
 */
export async function storeVariables(swarm: Swarm, isOver: () => boolean): Promise<void> {
  const { run } = swarm;
  const confirmed: string[] = [];
  const store = async (Name: string): Promise<void> => {
    try {
      await swarm.ask(({ variables }) => variables.update(STACK, { Set: [{ Name, Value: Name }] }));
      confirmed.push(Name);
    } catch (error) {
      run.note(`not confirmed: ${messageOf(error)}`);
    }
  };
  while (!isOver()) await run.all([store(randomUUID()), store(randomUUID()), run.sleep(PAUSE_MS)]);
  if (confirmed.length === 0) return;
  const values = await run.until("the variables", () =>
    swarm.ask(({ variables }) => variables.values(STACK)),
  );
  refuse(
    confirmed.filter((name) => values[name] !== name).map((name) => `variable ${name} is lost`),
  );
  await run.until("the removal of the variables", () =>
    swarm.ask(({ variables }) => variables.update(STACK, { Remove: Object.keys(values) })),
  );
}
