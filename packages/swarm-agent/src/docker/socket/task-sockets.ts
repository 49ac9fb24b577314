import { createHash } from "node:crypto";
import { chmod, chown, link, rm, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { Task } from "@waggle/swarm-state";
import { oneAtATime, runPeriodically, withScope } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../../clock.ts";
import { ExecutorError, textOf } from "../../errors.ts";
import type { AgentLogger } from "../../events.ts";
import type { Container } from "../engine/container.ts";
import type { TaskFiles } from "../files/task-files.ts";
import { SOCKET_PROXY_CHECK_MS } from "../limits.ts";
import { replaceSocket, wantsBareEngine } from "./socket-mounts.ts";
import { isDead, ensureProxySocket } from "./socket-proxy.ts";

const NAME = /\/api-\w+\.sock$/;

export interface TaskSocketsOptions {
  readonly files: TaskFiles;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
  readonly engineSocket: string;
  /** Connections go to the first. Empty: containers get what they mount. */
  readonly apiSockets: readonly string[];
}

export interface WatchedTask {
  readonly task: Task;
  /** Its last known state. */
  readonly container: () => Container | undefined;
  readonly signal: AbortSignal;
}

/**
 * Gives the node's API to containers that mount the Engine's socket. Each task has a hard link to
 * the proxy socket among its files. So the socket's process ends with the last of these tasks.
 */
export class TaskSockets {
  readonly #options: TaskSocketsOptions;
  /**
   * The socket's file name. It is derived from the API's path, so that a proxy to an outdated path
   * is detected.
   */
  readonly #name: string;
  readonly #serialize = oneAtATime();

  constructor(options: TaskSocketsOptions) {
    this.#options = options;
    const hash = createHash("sha256").update(options.apiSockets[0] ?? "");
    this.#name = `api-${hash.digest("hex").slice(0, 8)}.sock`;
  }

  /**
   * Returns the task with the mounts that its container gets. Call it again before the start,
   * because a reboot ends the socket.
   * @throws ExecutorError `spec-unsupported`, `platform-unsupported`, `start-failed`.
   */
  async provide(task: Task): Promise<Task> {
    const { engineSocket, apiSockets } = this.#options;
    const { container } = task.spec;
    const [target] = apiSockets;
    if (target === undefined || container.mounts === undefined) return task;
    const mounts = wantsBareEngine(task)
      ? await replaceSocket(container.mounts, [], () => Promise.resolve(engineSocket))
      : await replaceSocket(container.mounts, [engineSocket, ...apiSockets], () =>
          this.#pathFor(task.id, target),
        );
    return { ...task, spec: { ...task.spec, container: { ...container, mounts } } };
  }

  /**
   * Runs `wait`. If the socket of the task's container stops working permanently, aborts it and
   * resolves with `undefined`.
   */
  async whileWorking<T>(
    { task, container, signal }: WatchedTask,
    wait: (signal: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    if (task.spec.container.mounts === undefined) return wait(signal);
    return withScope(signal, async (over) => {
      const context = { ...this.#options, signal: over.signal };
      runPeriodically(context, "check the socket of a task", SOCKET_PROXY_CHECK_MS, async () => {
        const path = container()?.mountSources.find(
          (source) => NAME.test(source) && basename(dirname(source)) === task.id,
        );
        if (path !== undefined && (basename(path) !== this.#name || (await isDead(path)))) {
          over.abort();
        }
      });
      try {
        return await wait(over.signal);
      } catch (error) {
        if (signal.aborted || !over.signal.aborted) throw error;
        return undefined;
      }
    });
  }

  async #pathFor(taskId: string, target: string): Promise<string> {
    const path = join(await this.#options.files.folder(taskId), this.#name);
    // One at a time, so that tasks which start together share a process.
    await this.#serialize(() => this.#link(path, target)).catch((cause: unknown) => {
      throw new ExecutorError("start-failed", textOf(cause), { cause });
    });
    return path;
  }

  async #link(path: string, target: string): Promise<void> {
    if (await isDead(path)) await this.#share(path);
    await ensureProxySocket(path, target);
    // Copy the owner and mode of the Engine's socket, so that the same users have access. Only root
    // can change the owner.
    const { uid, gid, mode } = await stat(this.#options.engineSocket);
    await chown(path, process.getuid?.() === 0 ? uid : -1, gid).catch(() => undefined);
    await chmod(path, mode & 0o777);
  }

  /** Links `path` to the socket of another task, if there is one. */
  async #share(path: string): Promise<void> {
    for (const taskId of await this.#options.files.taskIds()) {
      const other = join(path, "../..", taskId, this.#name);
      if (await isDead(other)) continue;
      await rm(path, { force: true });
      // Fails if that task has just ended.
      return link(other, path).catch(() => undefined);
    }
  }
}
