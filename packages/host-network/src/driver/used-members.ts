import { USED_SET } from "../core/table.ts";
import type { Family } from "../core/table.ts";

/** The protocols whose flows are cleaned. */
export type Protocol = "tcp" | "udp";

/** Runs commands of nftables in one transaction. Returns the errors. */
export type ChangeTable = (commands: readonly string[]) => Promise<readonly string[]>;

/**
 * Knows to which members this host has translated connections, in one address family. Other members
 * have no flows to clean. Finding that out with `conntrack` takes 10 ms even on an idle host,
 * because the kernel walks its whole hash table.
 *
 * A rule adds the target of each new connection to a set. That set lacks connections that are older
 * than the rule, so it counts only after a call of `complete`.
 */
export class UsedMembers {
  readonly #set: string;
  readonly #changeTable: ChangeTable;
  readonly #complete = new Set<Protocol>();

  constructor(family: Family, table: string, changeTable: ChangeTable) {
    this.#set = `${family} ${table} ${USED_SET}${family === "ip6" ? "6" : ""}`;
    this.#changeTable = changeTable;
  }

  isComplete(protocol: Protocol): boolean {
    return this.#complete.has(protocol);
  }

  /** Call it when the rule or the set may have been missing. */
  invalidate(): void {
    this.#complete.clear();
  }

  /** Adds the targets of all existing flows. */
  async complete(protocol: Protocol, addresses: readonly string[]): Promise<void> {
    if (await this.#run(["add"], protocol, addresses)) this.#complete.add(protocol);
  }

  /** Whether one of the addresses may have flows. True if the set cannot be read. */
  async hasAny(protocol: Protocol, addresses: readonly string[]): Promise<boolean> {
    if (addresses.length === 0) return false;
    if (!this.isComplete(protocol)) return true;
    // `create` fails if an element exists. `get element` would make nft read all maps of the table.
    return !(await this.#run(["create", "delete"], protocol, addresses));
  }

  /** Removes the addresses of former members. If that fails, their next owners count as used. */
  async forget(protocol: Protocol, addresses: readonly string[]): Promise<void> {
    // `delete` alone would fail for a missing element.
    await this.#run(["add", "delete"], protocol, addresses);
  }

  /** Returns whether the commands succeeded. */
  async #run(
    verbs: readonly string[],
    protocol: Protocol,
    addresses: readonly string[],
  ): Promise<boolean> {
    if (addresses.length === 0) return true;
    const elements = Array.from(new Set(addresses), (each) => `${each} . ${protocol}`).join(", ");
    const commands = verbs.map((verb) => `${verb} element ${this.#set} { ${elements} }`);
    return (await this.#changeTable(commands)).length === 0;
  }
}
