import { ClientError, isClientError } from "@waggle/client";
import type { CliIo } from "../cli/context.ts";
import { NoMachineError } from "./choose-manager.ts";
import type { Context } from "./contexts.ts";
import { createRemoteClient, type RemoteClient } from "./managers.ts";
import { Ssh } from "./ssh.ts";

/** {@link withMachines} for the machines of a context. */
export function withContext<T>(
  { machines }: Pick<Context, "machines">,
  { env, signal }: CliIo,
  use: (client: RemoteClient) => Promise<T>,
): Promise<T> {
  return withMachines(
    machines.map((address) => new Ssh(address, env)),
    signal,
    use,
  );
}

/** Runs `use` with a client of these machines, then closes the client. So does the signal. */
export async function withMachines<T>(
  machines: readonly Ssh[],
  signal: AbortSignal,
  use: (client: RemoteClient) => Promise<T>,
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
