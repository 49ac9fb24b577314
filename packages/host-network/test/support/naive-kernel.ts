import type { CommandPlan } from "../../src/core/plan.ts";

/**
 * Carries plans out on a table of texts, as strictly as the kernel: nothing can be added twice,
 * removed when it is not there, or be missing while something refers to it.
 */
export class NaiveKernel {
  readonly facts = new Map<string, string>();

  carryOut(plan: CommandPlan): void {
    for (const line of plan.links) this.#ip(line);
    for (const line of plan.paths) this.#bridge(line);
    for (const [path, value] of plan.settings) {
      const [, device = ""] = /conf\/(\S+)\//.exec(path)!;
      this.#mustExist(`link ${device}`);
      this.facts.set(`setting ${device}`, value);
    }
    for (const line of plan.table) this.#nft(line);
    this.#checkJumps();
    for (const line of plan.virtualIps) this.#ip(line);
    for (const line of plan.oldPaths) this.#bridge(line);
    for (const line of plan.oldLinks) this.#ip(line);
  }

  /** The same for all orders in which members can stand behind an address. */
  canonical(): string[] {
    const lines = [...this.facts].map(([key, value]) => `${key} = ${value}`);
    const targets = lines.filter((line) => line.includes("_targets "));
    const others = lines.filter((line) => !line.includes("_targets "));
    const groupOf = (line: string): string => line.replace(/ \. \d+ = .*/, "");
    for (const group of new Set(targets.map(groupOf))) {
      const members = targets.filter((line) => groupOf(line) === group);
      const numbers = members.map((line) => Number(/(\d+) = /.exec(line)![1]));
      const values = members.map((line) => line.replace(/.* = /, ""));
      others.push(`${group}: ${numbers.sort((a, b) => a - b).join()} ${values.sort().join()}`);
    }
    return others.sort();
  }

  #ip(line: string): void {
    const words = line.split(" ");
    const [object, verb, name = ""] = words;
    const after = (word: string): string => words[words.indexOf(word) + 1]!;
    switch (`${object} ${verb}`) {
      case "link add":
        if (words.includes("master")) this.#mustExist(`link ${after("master")}`);
        this.#add(`link ${name}`, words.slice(3).join(" "));
        return;
      case "link set":
        this.#mustExist(`link ${name}`);
        if (words[3] === "mtu") {
          const settings = this.facts.get(`link ${name}`)!;
          this.facts.set(`link ${name}`, settings.replace(/mtu \d+/, `mtu ${after("mtu")}`));
        }
        if (!words.includes("address")) return;
        this.facts.set(`link ${name}`, `${words.slice(3).join(" ")} type bridge`);
        this.#forget(["neighbour"], name);
        return;
      case "link del":
        this.#remove(`link ${name}`);
        this.#forget(["address", "neighbour", "path", "setting"], name);
        return;
      case "addr add":
        this.#mustExist(`link ${after("dev")}`);
        this.#add(`address ${after("dev")} ${name}`, "");
        return;
      case "addr del":
        this.#remove(`address ${after("dev")} ${name}`);
        return;
      case "neigh replace":
        this.#mustExist(`link ${after("dev")}`);
        this.facts.set(`neighbour ${after("dev")} ${name}`, after("lladdr"));
        return;
      case "neigh del":
        this.#remove(`neighbour ${after("dev")} ${name}`);
        return;
      default:
        throw new Error(`ip knows no ${line}`);
    }
  }

  #bridge(line: string): void {
    const [, verb, mac = "", , device = "", , host = ""] = line.split(" ");
    this.#mustExist(`link ${device}`);
    if (verb === "replace") this.facts.set(`path ${device} ${mac}`, host);
    else this.#remove(`path ${device} ${mac}`);
  }

  #nft(line: string): void {
    const element = /^(add|delete) element ip \w+ (\w+) \{ (.*) \}$/.exec(line);
    if (element !== null) {
      const [, verb, set = "", list = ""] = element;
      for (const item of list.split(", ")) {
        const [key = "", value = ""] = item.split(" : ");
        if (verb === "add") this.#add(`element ${set} ${key}`, value);
        else this.#remove(`element ${set} ${key}`);
      }
      return;
    }
    const [, verb = "", chain = "", rule = ""] = /^(\w+ \w+) ip \w+ (\S+) ?(.*)$/.exec(line)!;
    if (verb === "add chain") this.#add(`chain ${chain}`, "");
    else if (verb === "delete chain") this.#remove(`chain ${chain}`);
    else if (verb === "flush chain") this.facts.set(this.#mustExist(`chain ${chain}`), "");
    else if (verb === "add rule") this.facts.set(this.#mustExist(`chain ${chain}`), rule);
    else throw new Error(`nft knows no ${line}`);
  }

  #checkJumps(): void {
    for (const value of this.facts.values()) {
      const chain = /^goto (.*)$/.exec(value)?.[1];
      if (chain !== undefined) this.#mustExist(`chain ${chain}`);
    }
  }

  /** Removes what is on a device. */
  #forget(kinds: readonly string[], device: string): void {
    for (const key of this.facts.keys()) {
      const [kind = "", on] = key.split(" ");
      if (on === device && kinds.includes(kind)) this.facts.delete(key);
    }
  }

  #add(key: string, value: string): void {
    if (this.facts.has(key)) throw new Error(`${key} exists`);
    this.facts.set(key, value);
  }

  #remove(key: string): void {
    if (!this.facts.delete(key)) throw new Error(`there is no ${key}`);
  }

  #mustExist(key: string): string {
    if (!this.facts.has(key)) throw new Error(`there is no ${key}`);
    return key;
  }
}
