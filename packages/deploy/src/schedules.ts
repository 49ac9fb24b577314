import type { Client, StackSpecJson } from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";

/** A manager of an earlier release would ignore the schedules of a stack, and run its jobs at once. */
export async function requireSchedules(
  { jobs }: { readonly jobs: Pick<Client["jobs"], "list"> },
  { Services: services }: Pick<StackSpecJson, "Services">,
): Promise<void> {
  const job = services.find(({ Spec }) => Spec.Labels?.["waggle.schedule"] !== undefined);
  if (job === undefined) return;
  await jobs.list().catch((cause: unknown) => {
    if (!isNotFound(cause)) throw cause;
    throw new Error(
      `${job.Spec.Name} has a schedule, which needs a newer release on every manager. Nothing was deployed. Update them and try again.`,
      { cause },
    );
  });
}
