import { writeFile } from "node:fs/promises";
import type { Task } from "@waggle/swarm-state";
import { failAs, startFailed, textOf, withoutOverlay, withoutRelay } from "../../errors.ts";
import { RESOLVER_FILE, readResolverOfNode } from "../../execution/resolver-file.ts";
import type { StepOptions } from "../../executor.ts";
import { sortInternalLast, type TaskNetworks, type TaskRelay } from "../../task-networks.ts";
import { resolveCommand } from "../command.ts";
import { resolverFile } from "./commands.ts";
import { createNamespace, namespaceFile, removeNamespace } from "./namespace.ts";
import { storeVariables } from "./task-variables.ts";

/** Arguments: the program `mount`, the task's `resolv.conf`, the command. `exec` keeps the pid. */
const ENTER_SCRIPT = `"$1" --bind "$2" ${RESOLVER_FILE} || exit 125; shift 2; exec "$@"`;

/**
 * The network of one task: the node's own network, or a network namespace with the task's
 * addresses.
 */
export interface ProcessNetwork {
  /**
   * Resolves when the task's networks exist on this node, and its variables are stored.
   * @throws the errors of {@link TaskNetworks.join}.
   */
  join(options: StepOptions): Promise<void>;
  /**
   * Creates a new namespace for the task.
   * @returns A command prefix that runs a command in the namespace. Empty for the node's own
   *   network.
   * @throws ExecutorError `temporary`, `start-failed`.
   */
  create(options: StepOptions): Promise<readonly string[]>;
  /** Returns the same command prefix for the existing namespace. */
  enter(): Promise<readonly string[]>;
  /** Removes the task from load balancing, before it is stopped. */
  leave(options: StepOptions): Promise<void>;
  /** Releases the task's addresses. Idempotent. @throws ExecutorError `temporary`. */
  remove(): Promise<void>;
}

export interface ProcessNetworkOptions {
  readonly task: Task;
  readonly networks: TaskNetworks | undefined;
  /** `variablesFile`: path for the variables that the task gets from `tasks`. */
  readonly relay?: { readonly tasks: TaskRelay; readonly variablesFile: string } | undefined;
  /** Path for the task's own `resolv.conf`. */
  readonly resolverFile: string;
  /** Where to find `nsenter`, `unshare` and `mount`, in the format of `PATH`. */
  readonly path: string;
}

export function createProcessNetwork(options: ProcessNetworkOptions): ProcessNetwork {
  if (options.task.relayNetworkIds !== undefined) return behindRelay(options);
  return options.task.addresses === undefined ? hostNetwork : new NamespaceNetwork(options);
}

const hostNetwork: ProcessNetwork = {
  join: () => Promise.resolve(),
  create: () => Promise.resolve([]),
  enter: () => Promise.resolve([]),
  leave: () => Promise.resolve(),
  remove: () => Promise.resolve(),
};

/**
 * The network of a task behind the relay. The process runs in the node's own network, and listens
 * on the ports in its variables.
 */
function behindRelay({ task, relay }: ProcessNetworkOptions): ProcessNetwork {
  return {
    ...hostNetwork,
    join: async (options) => {
      if (relay === undefined) throw withoutRelay();
      await storeVariables(relay.variablesFile, await relay.tasks.variables(task, options));
    },
    leave: (options) => leaveBalancing(relay?.tasks, task, options),
  };
}

async function leaveBalancing(
  balancer: Pick<TaskNetworks, "leave"> | undefined,
  task: Task,
  options: StepOptions,
): Promise<void> {
  try {
    await balancer?.leave(task, options);
  } catch {
    // The task must be stopped anyway.
    options.signal.throwIfAborted();
  }
}

class NamespaceNetwork implements ProcessNetwork {
  readonly #options: ProcessNetworkOptions;

  constructor(options: ProcessNetworkOptions) {
    this.#options = options;
  }

  async join(options: StepOptions): Promise<void> {
    const { task, relay } = this.#options;
    await this.#networks().join(task, options);
    if (relay === undefined) return;
    await storeVariables(relay.variablesFile, await relay.tasks.variables(task, options));
  }

  async create(options: StepOptions): Promise<readonly string[]> {
    const { task } = this.#options;
    const networks = sortInternalLast(await this.#networks().join(task, options));
    try {
      const text = resolverFile(networks, await readResolverOfNode(), task.spec.container.dns);
      await writeFile(this.#options.resolverFile, text);
      await createNamespace(task.id, networks);
      await this.#networks().configure?.(task, namespaceFile(task.id));
      await this.#networks().started(task);
      return await this.enter();
    } catch (error) {
      throw startFailed(`could not create the task's network: ${textOf(error)}`, error);
    }
  }

  /**
   * `ip netns exec` is not used, because it mounts a new `/sys`, which hides the control groups.
   */
  async enter(): Promise<readonly string[]> {
    const { task, path } = this.#options;
    const find = (program: string): Promise<string> => resolveCommand(program, "/", path);
    const nsenter = await find("nsenter");
    const unshare = await find("unshare");
    const mount = await find("mount");
    return [
      ...[nsenter, `--net=${namespaceFile(task.id)}`, "--"],
      // The task sees later mounts of the node, but the node does not see those of the task.
      ...[unshare, "--mount", "--propagation", "slave", "--"],
      ...["/bin/sh", "-c", ENTER_SCRIPT, "waggle-network", mount, this.#options.resolverFile],
    ];
  }

  leave(options: StepOptions): Promise<void> {
    return leaveBalancing(this.#options.networks, this.#options.task, options);
  }

  async remove(): Promise<void> {
    await removeNamespace(this.#options.task.id).catch(
      failAs("temporary", "could not remove the task's network"),
    );
  }

  #networks(): TaskNetworks {
    const { networks } = this.#options;
    if (networks !== undefined) return networks;
    throw withoutOverlay();
  }
}
