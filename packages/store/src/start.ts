import { createObjectStore, type Kinds, StoreError } from "@waggle/swarm-state/store";
import { GroupFinder } from "./find-group.ts";
import { TICK_MS } from "./limits.ts";
import { LocalMember } from "./local-member.ts";
import { resolveOptions, type StartStoreOptions } from "./options.ts";
import { createSystemPlatform, type Platform } from "./platform.ts";
import { Replica } from "./replica.ts";
import { serve } from "./serve.ts";
import type { Store } from "./store.ts";
import { sleep } from "./time.ts";

/**
 * Starts one member of a replicated store. It founds a new group, joins an existing one, or
 * restarts the member from its directory. It resolves when the member is a voter, and has every
 * write that was confirmed before. That needs a majority, and for a new group all peers. Until
 * then, it logs which peers are missing.
 * @throws StoreError `misuse` (a wrong option or directory), `damaged`, `unavailable` (the signal
 *   has aborted); RaftStoreError, such as `locked`; TransportError, such as `address-in-use`.
 */
export function startStore<K extends Kinds>(options: StartStoreOptions<K>): Promise<Store<K>> {
  return startMember(options, createSystemPlatform());
}

/** Like {@link startStore}, on any platform. */
export async function startMember<K extends Kinds>(
  options: StartStoreOptions<K>,
  platform: Platform,
): Promise<Store<K>> {
  const settings = resolveOptions(options);
  // Refuses wrong kinds and unknown options before the wait.
  createObjectStore(settings.objects);
  const member = await LocalMember.open(settings, platform);
  try {
    for (;;) {
      const finder = new GroupFinder(member);
      while (member.record.stage !== "member") await pause(member, await finder.step());
      const replica = await Replica.start(member, settings.objects);
      while (replica?.isReady === false && !replica.hasEnded) {
        await pause(member, await replica.step());
      }
      if (replica?.isReady === true) return serve(member, replica);
      await replica?.retire();
    }
  } catch (error) {
    await member.close();
    throw error;
  }
}

/** Waits for the next step of a start. @throws StoreError `unavailable` if the signal aborts. */
async function pause(member: LocalMember, problem: string | undefined): Promise<void> {
  const { name, signal } = member.settings;
  member.problems.update(problem);
  await sleep(member.platform.clock, TICK_MS, signal);
  if (signal?.aborted !== true) return;
  const message = `the start was aborted${problem === undefined ? "" : `: ${name} ${problem}`}`;
  throw new StoreError("unavailable", message, { cause: signal.reason });
}
