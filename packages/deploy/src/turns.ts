import {
  type Client,
  type DeployRequestJson,
  isClientError,
  type RevisionJson,
  type StackPlanJson,
} from "@waggle/client";
import type { CliIo } from "../../../apps/swarm-node/src/io/cli-io.ts";
import { oneLine } from "../../../apps/swarm-node/src/io/output.ts";
import { createWatch } from "./follow.ts";
import { repeatWhileDown } from "./deployment.ts";

/** Waits until no other deployment of the stack is in progress, and shows how far that is. Then resolves to the plan. */
export async function planInTurn(
  client: Client,
  name: string,
  request: DeployRequestJson,
  { io, dryRun = false }: { readonly io: CliIo; readonly dryRun?: boolean },
): Promise<StackPlanJson> {
  for (;;) {
    const plan = await repeatWhileDown(() => client.stacks.plan(name, request), io);
    if (plan.WaitsFor === undefined || dryRun) return plan;
    io.err(
      `Waiting until revision ${plan.WaitsFor} of ${oneLine(name)} has ended. ` +
        "`swarm-node stack rollback` ends it now, and --force replaces it.\n",
    );
    await createWatch(client, name, io, { isOwn: false }).untilEnded(plan.WaitsFor);
  }
}

/** Resolves to `undefined` if another deployment has taken the turn since the plan. The spec then needs a new plan. */
export async function submitInTurn(
  client: Client,
  name: string,
  request: DeployRequestJson,
  io: CliIo,
): Promise<RevisionJson | undefined> {
  let attempts = 0;
  const submit = (): Promise<RevisionJson> => {
    attempts++;
    return client.stacks.deploy(name, request);
  };
  try {
    return await repeatWhileDown(submit, io);
  } catch (error) {
    // After a lost answer, the newer revision may be that of this request.
    const isRefused = attempts === 1 && isClientError(error) && error.status < 500;
    if (!isRefused || request.Spec === undefined) throw error;
    const stack = await client.stacks.inspect(name).catch(() => undefined);
    if (stack === undefined || stack.Revision.Number === request.Version) throw error;
    io.err(`Revision ${stack.Revision.Number} came first, so that plan was not applied.\n`);
    return undefined;
  }
}
