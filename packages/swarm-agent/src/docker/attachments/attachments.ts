import type { AttachedContainer, Attachment } from "@waggle/swarm-state";
import { addressKey, Backoff, runPeriodically } from "@waggle/swarm-state/internal";
import { at, textAt } from "../../base/json.ts";
import { textOf } from "../../errors.ts";
import { endpointsOf } from "../container/endpoints.ts";
import { jsonLines } from "../engine/connection.ts";
import { pathOf } from "../engine/containers.ts";
import { LIST_INTERVAL_MS, RECONNECT_MS_MAX } from "../limits.ts";
import { engineNetworkName } from "../networks/engine-networks.ts";
import type { DockerDependencies } from "../dependencies.ts";
import { prepareDns } from "./container-dns.ts";
import { ContainerSetup } from "./container-setup.ts";
import { listPlainContainers, type PlainContainer } from "./list-attached.ts";
import { restoreNetworks } from "./restore-networks.ts";
import type {
  AttachmentOptions,
  ContainerAttachments,
  PreparedEndpoint,
  WantedEndpoint,
} from "./types.ts";

/**
 * First and longest pause before the attachments of containers are compared again after a failure.
 */
const ATTACHMENTS_RETRY_MS_MIN = 250;
const ATTACHMENTS_RETRY_MS_MAX = 10_000;

type Dependencies = Pick<DockerDependencies, "engine" | "engineNetworks" | "clock" | "logger">;

const EVENTS = {
  type: ["container", "network"],
  event: ["start", "die", "destroy", "rename", "connect", "disconnect"],
};

/**
 * Reconciles the attachment store with the Engine's containers, which are the source of truth.
 * Containers are matched by address, so this node records nothing, and one reconciliation handles
 * requests, events and restarts.
 */
export class Attachments implements ContainerAttachments {
  readonly #deps: Dependencies;
  readonly #options: AttachmentOptions;
  readonly #setup: ContainerSetup;
  readonly #closed = new AbortController();
  /**
   * Attachments whose container may not exist yet. The value is true once the Engine has responded
   * to the create or connect request.
   */
  readonly #preparing = new Map<string, boolean>();
  /**
   * Ids of the attached containers at the last reconciliation. `undefined` while they are being
   * listed.
   */
  #attached: ReadonlySet<string> | undefined;
  #last: Promise<void> = Promise.resolve();
  /** The queued reconciliation, which has not begun yet. */
  #next: Promise<void> | undefined;
  readonly #backoff = new Backoff(ATTACHMENTS_RETRY_MS_MIN, ATTACHMENTS_RETRY_MS_MAX);
  #cancelRetry: (() => void) | undefined;
  #watching: Promise<void> | undefined;

  constructor(deps: Dependencies, options: AttachmentOptions) {
    this.#deps = deps;
    this.#options = options;
    this.#setup = new ContainerSetup(deps, options);
  }

  async prepare(wanted: WantedEndpoint): Promise<PreparedEndpoint | undefined> {
    const { engine, engineNetworks } = this.#deps;
    const apiMinor = await engine.apiMinor();
    const id = this.#options.newId();
    const finish = (): Promise<void> => {
      this.#preparing.set(id, true);
      return this.synchronise();
    };
    this.#preparing.set(id, false);
    try {
      const attachment = await this.#options.store.create(id, wanted);
      if (attachment === null) {
        this.#preparing.delete(id);
        return undefined;
      }
      const network = await this.#options.join(attachment);
      await engineNetworks.hold(id, [network]);
      return {
        engineNetwork: engineNetworkName(network.networkId),
        settings: endpointsOf([network], apiMinor)[0]?.config ?? {},
        dnsServers: network.dnsServers,
        ...(await prepareDns(network, wanted, this.#options)),
        finish,
      };
    } catch (error) {
      void finish();
      throw error;
    }
  }

  synchronise(): Promise<void> {
    const context = { ...this.#deps, signal: this.#closed.signal, immediate: true };
    this.#watching ??= runPeriodically(context, "follow the containers", RECONNECT_MS_MAX, () =>
      this.#watch(),
    ).ended;
    this.#next ??= this.#last.then(async () => {
      this.#next = undefined;
      await this.#reconcileOrRetry();
    });
    this.#last = this.#next;
    return this.#last;
  }

  async repair(): Promise<void> {
    try {
      const containers = await listPlainContainers(this.#deps.engine, this.#closed.signal);
      await restoreNetworks(this.#deps, this.#options, containers);
    } catch {
      // The next reconciliation tries again, and logs the reason.
    }
  }

  async disconnectAll(): Promise<void> {
    const { engine, engineNetworks } = this.#deps;
    const names = new Set<string>();
    const failures: string[] = [];
    for (const { id, endpoints } of await listPlainContainers(engine)) {
      for (const { networkId } of endpoints) {
        const name = engineNetworkName(networkId);
        const body = { Container: id, Force: true };
        await engine
          .call("POST", `/networks/${name}/disconnect`, { body })
          .catch((error: unknown) => failures.push(textOf(error)));
        names.add(name);
      }
    }
    await engineNetworks.release("", [...names]);
    throwIfAny(failures);
  }

  async close(): Promise<void> {
    this.#closed.abort();
    this.#cancelRetry?.();
    await Promise.all([this.#last, this.#watching]);
  }

  async #reconcileOrRetry(): Promise<void> {
    const { signal } = this.#closed;
    this.#cancelRetry?.();
    try {
      signal.throwIfAborted();
      const hasAttachments = await this.#reconcile();
      if (hasAttachments) this.#scheduleReconcile(LIST_INTERVAL_MS);
      this.#backoff.reset();
    } catch (error) {
      if (signal.aborted) return;
      const delayMs = this.#backoff.next();
      const message = "attached containers are not set up or reported yet; it is retried";
      if (delayMs === ATTACHMENTS_RETRY_MS_MIN) {
        this.#deps.logger.warn(message, { error: textOf(error) });
      }
      this.#scheduleReconcile(delayMs);
    }
  }

  #scheduleReconcile(delayMs: number): void {
    if (this.#closed.signal.aborted) return;
    this.#cancelRetry = this.#deps.clock.setTimer(delayMs, () => void this.synchronise());
  }

  /**
   * Reconciles once, and resolves to whether any attachments exist. Failures of single items are
   * thrown after all items were processed.
   */
  async #reconcile(): Promise<boolean> {
    // Drop finished preparations only right before listing: a listing that began earlier may lack
    // the container, and its address would be freed.
    for (const [id, isAnswered] of this.#preparing) if (isAnswered) this.#preparing.delete(id);
    this.#attached = undefined;
    const all = await listPlainContainers(this.#deps.engine, this.#closed.signal);
    const attached = all.filter(({ endpoints }) => endpoints.length > 0);
    this.#attached = new Set(attached.map(({ id }) => id));
    const failures = [
      ...(await this.#setup.update(all)),
      ...(await restoreNetworks(this.#deps, this.#options, attached)),
    ];
    const users = containersByAddress(attached);
    const stored = await this.#options.store.list();
    for (const attachment of stored) {
      if (this.#preparing.has(attachment.id)) continue;
      await this.#report(attachment, users).catch((error: unknown) => failures.push(textOf(error)));
    }
    throwIfAny(failures);
    return attached.length + stored.length > 0;
  }

  async #report(
    attachment: Attachment,
    users: ReadonlyMap<string, AttachedContainer>,
  ): Promise<void> {
    const { id, networkId, container: stored } = attachment;
    const { store } = this.#options;
    const user = users.get(addressKey(attachment));
    if (user === undefined) {
      // Release the Engine's network first, because the network's bridge disappears with the node's
      // last address in it.
      await this.#deps.engineNetworks.release(id, [engineNetworkName(networkId)]);
      await store.remove(id);
    } else if (
      stored?.id !== user.id ||
      stored.name !== user.name ||
      stored.isStopped !== user.isStopped
    ) {
      await store.update(id, user);
      // From now on the container keeps the network in the Engine.
      await this.#deps.engineNetworks.release(id, []);
    }
  }

  /**
   * Reconciles once the stream of events is open, and after each event that may concern an attached
   * container. Resolves when the stream has ended.
   */
  async #watch(): Promise<void> {
    const options = { query: { filters: EVENTS }, signal: this.#closed.signal };
    try {
      const events = await this.#deps.engine.stream("GET", "/events", options);
      void this.synchronise();
      for await (const event of jsonLines(events)) void this.#follow(event);
    } catch {
      // The executor logs that the Engine is unreachable.
    }
  }

  async #follow(event: unknown): Promise<void> {
    const actor = at(event, "Actor");
    const isOfNetwork = textAt(event, "Type") === "network";
    if (isOfNetwork && textAt(event, "Action") === "destroy") {
      const isOwn = textAt(actor, "Attributes", "name").startsWith(engineNetworkName(""));
      if (isOwn && this.#attached?.size !== 0) await this.synchronise();
      return;
    }
    const id = isOfNetwork ? textAt(actor, "Attributes", "container") : textAt(actor, "ID");
    if (this.#attached?.has(id) === false) return;
    // The Engine sends these events before its list has the change. Inspecting the container waits
    // for that.
    if (isOfNetwork) {
      const options = { signal: this.#closed.signal };
      await this.#deps.engine.call("GET", `${pathOf(id)}/json`, options).catch(() => undefined);
    }
    await this.synchronise();
  }
}

function throwIfAny(failures: readonly string[]): void {
  if (failures.length > 0) throw new Error([...new Set(failures)].join("; "));
}

/** Indexes containers by address. If several share one, a running container wins. */
function containersByAddress(
  containers: readonly PlainContainer[],
): Map<string, AttachedContainer> {
  const users = new Map<string, AttachedContainer>();
  for (const { endpoints, id, name, isStopped } of containers) {
    for (const key of endpoints.map(addressKey)) {
      if (users.get(key)?.isStopped !== false) users.set(key, { id, name, isStopped });
    }
  }
  return users;
}
