import type { ControlApi } from "@waggle/swarm-manager";
import type { View } from "@waggle/swarm-state";
import { SHOP } from "./shop.ts";

/**
 * Colleagues who store variables of one stack at the same time, while others deploy and remove it.
 */
export class VariableSetter {
  readonly #confirmed: string[] = [];
  #count = 0;

  async act(control: ControlApi): Promise<void> {
    const set = async (name: string): Promise<void> => {
      await control.updateVariables({ stack: SHOP, set: [{ name, value: name }], remove: [] });
      this.#confirmed.push(name);
    };
    await Promise.all([set(`V${++this.#count}`), set(`V${++this.#count}`)]);
  }

  findLoss(view: View): string | undefined {
    const values = new Set(view.byName("variables", SHOP)?.items.map(({ value }) => value));
    const lost = this.#confirmed.find((name) => !values.has(name));
    return lost && `the stored variable ${lost} is lost`;
  }
}
