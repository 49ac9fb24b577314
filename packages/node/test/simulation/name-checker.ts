import type { ChangeEvent, Task, View } from "@waggle/swarm-state";
import { followsCompose } from "@waggle/swarm-state/internal";
import type { SimulatedHost } from "../../src/testing/index.ts";
import { hasEnded, isWanted } from "./facts.ts";

/**
 * Checks that a task of a Compose project finds itself under its service's name when its program
 * starts.
 */
export class NameChecker {
  readonly #fail: (text: string) => void;
  #view: View | undefined;
  #index = 0;

  constructor(fail: (text: string) => void) {
    this.#fail = fail;
  }

  onApplied({ index }: ChangeEvent, view: View): void {
    if (index < this.#index) return;
    this.#index = index;
    this.#view = view;
  }

  onStart({ name, tables }: SimulatedHost, { id, serviceId, service, addresses }: Task): void {
    const stored = this.#view?.get("task", id);
    const isCurrent = stored !== undefined && isWanted(stored) && !hasEnded(stored);
    const hasService = this.#view?.get("service", serviceId) !== undefined;
    if (!isCurrent || !hasService || addresses === undefined || !followsCompose(service)) return;
    const names = tables.services.get(serviceId)?.addresses.flatMap((each) => each.names) ?? [];
    if (tables.members.get(id)?.replica === undefined || !names.includes(service.name)) {
      this.#fail(`task ${id} has started on ${name} without its name ${service.name}`);
    }
  }
}
