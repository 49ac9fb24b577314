import { ClientError, isClientError } from "@waggle/client";
import type { CliIo } from "../../../../apps/swarm-node/src/cli/context.ts";
import { NoMachineError } from "./choose-manager.ts";
import { type Context, credentialsOf, isUserContext, rememberManagers } from "./store.ts";
import type { Machine } from "./machine.ts";
import { createRemoteClient, type RemoteClient } from "./managers.ts";
import { type Questions, Ssh } from "./ssh.ts";
import { TlsMachine } from "./tls-machine.ts";

/** @throws NodeError if the key of a user's context cannot be read. */
export function machinesOf(context: Context, env: CliIo["env"], questions?: Questions): Machine[] {
  if (!isUserContext(context))
    return context.machines.map((address) => new Ssh(address, env, questions));
  const credentials = credentialsOf(context, env);
  return context.machines.map((address) => new TlsMachine(address, credentials));
}

/** {@link withMachines} for the machines of a context. That of a user also follows changes of the managers. */
export function withContext<T>(
  context: Context,
  { env, signal }: CliIo,
  use: (client: RemoteClient) => Promise<T>,
): Promise<T> {
  return withMachines(machinesOf(context, env), signal, (client) =>
    use(client).finally(async () => {
      const machine = client.machine();
      if (!(machine instanceof TlsMachine) || machine.managers.length === 0) return;
      // A folder that cannot be written must not fail the command.
      await rememberManagers(context, [machine.address.url, ...machine.managers], env).catch(
        () => undefined,
      );
    }),
  );
}

/** Runs `use` with a client of these machines, then closes the client. So does the signal. */
export async function withMachines<T, M extends Machine>(
  machines: readonly M[],
  signal: AbortSignal,
  use: (client: RemoteClient<M>) => Promise<T>,
): Promise<T> {
  const client = createRemoteClient(machines);
  const close = (): void => client.close();
  signal.addEventListener("abort", close);
  try {
    return await use(client);
  } catch (error) {
    if (!isClientError(error) || !(error.cause instanceof NoMachineError)) throw error;
    const { cause } = error;
    const heading = cause.failures.length > 1 ? "no machine of the context answers.\n" : "";
    throw new ClientError("unreachable", heading + cause.message, { cause });
  } finally {
    signal.removeEventListener("abort", close);
    close();
  }
}
