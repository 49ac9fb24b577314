import type { Client } from "../client.ts";
import { ClientError, isClientError } from "../errors.ts";
import { type Environment, onAbort } from "../helpers.ts";
import { invalidArgument } from "./errors.ts";
import { syncContextManagers } from "./sync-managers.ts";
import { createRemoteClient, NoMachineError, type RemoteClient } from "./managers.ts";
import { type PromptPolicy, Ssh } from "./ssh.ts";
import {
  type Context,
  loadCredentials,
  findContext,
  isUserContext,
  rememberManagers,
} from "./store.ts";
import { TlsMachine } from "./tls-machine.ts";
import type { Machine } from "./tunnel.ts";

/**
 * Creates the SSH or TLS connectors for a context's machines.
 *
 * @throws ContextError if the key of a user's context cannot be read.
 */
export function loadMachines(
  context: Context,
  env: Environment,
  promptPolicy?: PromptPolicy,
): Machine[] {
  if (!isUserContext(context)) {
    return context.machines.map((address) => new Ssh(address, env, promptPolicy));
  }
  const credentials = loadCredentials(context, env);
  return context.machines.map((address) => new TlsMachine(address, credentials));
}

/** The options of {@link withContext}. */
export interface ContextOptions {
  /** The variables that locate the stored contexts, and that `ssh` gets. Default: `process.env`. */
  readonly env?: Environment | undefined;
  /** Closes the client. Calls in progress then fail with the code `interrupted`. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Whether `ssh` may ask on the terminal for a password or about a host key, if no machine
   * responds otherwise. Default: false.
   */
  readonly allowPrompts?: boolean | undefined;
}

/**
 * Runs `use` with a client of a swarm on other machines, then closes the client. The client
 * connects at its first call. It sends all calls to one manager, and changes to another if that one
 * fails.
 * @param name - The name of a stored context, `ssh://USER@HOST`, or `WAGGLE_CREDENTIALS` for the
 *   context in that variable.
 * @throws ContextError if the context cannot be read. ClientError `unreachable` if none of its
 *   machines responds.
 */
export async function withContext<T>(
  name: string,
  use: (client: Client) => Promise<T>,
  { env = process.env, signal = new AbortController().signal, allowPrompts }: ContextOptions = {},
): Promise<T> {
  const context = findContext(name, env);
  if (context === undefined) {
    throw invalidArgument(`${name} is the node of this machine. Pass its socket to createClient.`);
  }
  return withManagers(context, { env, signal }, use, allowPrompts ? "as-last-resort" : "never");
}

/** {@link withMachines} for the machines of a context. It also stores changes of the managers. */
export function withManagers<T>(
  context: Context,
  { env, signal }: { readonly env: Environment; readonly signal: AbortSignal },
  use: (client: RemoteClient) => Promise<T>,
  promptPolicy?: PromptPolicy,
): Promise<T> {
  return withMachines(loadMachines(context, env, promptPolicy), signal, async (client) => {
    const result = await use(client).finally(async () => {
      const machine = client.machine();
      if (!(machine instanceof TlsMachine) || machine.managers.length === 0) return;
      // A folder that cannot be written must not fail the command.
      await rememberManagers(context, [machine.address.url, ...machine.managers], env).catch(
        () => undefined,
      );
    });
    if (!isUserContext(context)) {
      await syncContextManagers(context.name, client, env).catch(() => undefined);
    }
    return result;
  });
}

/**
 * Runs `use` with a client of these machines, then closes the client. Aborting `signal` also closes
 * it.
 */
export async function withMachines<T, M extends Machine>(
  machines: readonly M[],
  signal: AbortSignal,
  use: (client: RemoteClient<M>) => Promise<T>,
): Promise<T> {
  const client = createRemoteClient(machines);
  const stopListening = onAbort(signal, () => client.close());
  try {
    return await use(client);
  } catch (error) {
    if (!isClientError(error) || !(error.cause instanceof NoMachineError)) throw error;
    const { cause } = error;
    const heading = cause.failures.length > 1 ? "no machine of the context answers.\n" : "";
    throw new ClientError("unreachable", heading + cause.message, { cause });
  } finally {
    stopListening();
    client.close();
  }
}
