import type { CheckedBackup, Transaction } from "@waggle/swarm-state";
import { OFFSITE_ID, offsiteSettingsSchema } from "@waggle/swarm-state/internal";
import { flag, record } from "@waggle/swarm-state/schema";
import { FORWARD_RETRY_FOR_MS } from "../../control/limits.ts";
import type { ControlContext, ReadMethods, WriteMethods } from "../../control/method.ts";
import { ControlError, precondition } from "../../errors.ts";
import { anyText, requestId } from "../../requests.ts";
import { requireObject } from "../../require.ts";
import { offsiteOf, uncheckedOf } from "../../rules/offsite.ts";
import { isRestricted, permissionDenied } from "../../rules/ownership.ts";
import type { OffsiteUpdates, OffsiteReads, OffsiteWrites } from "./api.ts";
import { newSeries, OFFSITE_PROBE_MS, requireOffsite, storeSettings } from "./settings.ts";
import { viewOffsite } from "./view.ts";

export const offsiteReads: ReadMethods<OffsiteReads> = {
  getOffsite: (view, _request, context) => {
    const offsite = offsiteOf(view);
    return offsite && viewOffsite(offsite, context);
  },
};

const settingsWrite = {
  request: record({ settings: offsiteSettingsSchema }),
  answer: record({ isKeyChanged: flag }),
  timeoutMs: OFFSITE_PROBE_MS + FORWARD_RETRY_FOR_MS,
};

export const offsiteWrites: WriteMethods<OffsiteWrites & OffsiteUpdates> = {
  setOffsite: {
    ...settingsWrite,
    run: (context, { settings }) => storeSettings(context, { settings, isUpdate: false }),
  },
  updateOffsite: {
    ...settingsWrite,
    run: (context, { settings }) => storeSettings(context, { settings, isUpdate: true }),
  },
  runOffsite: {
    request: record({ resume: flag }),
    run: (context, { resume }) => context.store.update((tx) => requestBackup(tx, resume, context)),
  },
  confirmOffsite: {
    request: record({ name: anyText }),
    run: ({ store, caller }, { name }) => {
      if (isRestricted(caller)) throw permissionDenied(caller, "release off-site backups");
      return store.update((tx) => confirmBackup(tx, name));
    },
  },
  removeOffsite: {
    request: record({ clusterId: requestId }),
    run: ({ store }, { clusterId }) =>
      store.update((tx) => {
        requireObject(tx, "cluster", clusterId);
        if (tx.count("offsite") > 0) tx.delete("offsite", OFFSITE_ID);
      }),
  },
};

function requestBackup(tx: Transaction, resume: boolean, context: ControlContext): void {
  const offsite = requireOffsite(tx);
  if (offsite.isPaused && !resume) {
    throw precondition(
      "this swarm was restored, so its off-site backups are paused. Nothing changed. If it replaces the original swarm, run `swarm-node offsite resume`.",
    );
  }
  tx.update({ ...offsite, ...(offsite.isPaused && newSeries(tx, context)), isRequested: true });
}

function confirmBackup(tx: Transaction, name: string): void {
  const offsite = requireOffsite(tx);
  const unchecked = uncheckedOf(offsite);
  const backup = [...offsite.backups, ...unchecked].find((each) => each.name === name);
  if (backup === undefined) {
    throw new ControlError(
      "not-found",
      `the swarm retains no backup ${name}. Nothing changed. \`swarm-node offsite ls\` lists them.`,
    );
  }
  const change = confirmationOf(backup);
  const confirm = <T extends CheckedBackup>(each: T): T =>
    each === backup ? { ...each, ...change } : each;
  tx.update({
    ...offsite,
    backups: offsite.backups.map(confirm),
    unchecked: offsite.unchecked && unchecked.map(confirm),
  });
}

/** Lifts one reason at a time, so that a user who answers an alert gives up nothing else. */
function confirmationOf({ name, shrinks, contents, lastCopyOf }: CheckedBackup) {
  if (shrinks !== undefined) return { shrinks: undefined };
  if (lastCopyOf === undefined) return {};
  if (contents === undefined) return { lastCopyOf: undefined, isDispensable: true };
  throw precondition(
    `${name} is the last backup of ${lastCopyOf.join(", ")}. Nothing changed. It is kept until each such volume is in a newer backup, or is removed.`,
  );
}
