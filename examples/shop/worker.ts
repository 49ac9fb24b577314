// Packs orders. An order stays in the list `packing` until it is packed, so a crash of the worker
// loses none.
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { openDatabase } from "./database-client.ts";

const WAIT_S = 2;
const PAUSE_AFTER_FAILURE_MS = 1_000;
const database = openDatabase();

/** Returns orders that the previous worker did not finish to the queue. */
async function resume(): Promise<void> {
  while ((await database("LMOVE", "packing", "to-pack", "RIGHT", "RIGHT")) !== null);
}

async function packNext(): Promise<void> {
  const id = await database("BLMOVE", "to-pack", "packing", "RIGHT", "LEFT", WAIT_S);
  if (typeof id !== "string") return;
  await database("HSET", `order:${id}`, "state", "packed", "packedBy", hostname());
  // A set, because an order may be packed twice after a crash.
  await database("SADD", "packed", id);
  await database("LREM", "packing", 1, id);
  console.log(`order ${id} is packed`);
}

process.on("SIGTERM", () => process.exit());

let isResumed = false;
for (;;) {
  try {
    if (!isResumed) await resume();
    isResumed = true;
    await packNext();
  } catch (error) {
    console.error(String(error));
    isResumed = false;
    await sleep(PAUSE_AFTER_FAILURE_MS);
  }
}
