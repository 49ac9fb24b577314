import { portLines } from "../core/bridge-ports.ts";
import type { HostConfig } from "../core/config.ts";
import { wireGuardPrefix } from "../core/encryption.ts";
import { type CommandPlan, planOf } from "../core/plan.ts";
import { type Link, readLinks } from "../core/read-links.ts";
import { type FoundTable, readTable } from "../core/read-table.ts";
import { isDevice, type Resource } from "../core/resource.ts";
import { bridgeTable } from "../core/table-bridge.ts";
import type { TableDefinition, TableOptions } from "../core/table.ts";
import { ipv4Table, tableCommands } from "../core/table.ts";
import { ipv6Table } from "../core/table6.ts";
import {
  DNS_PORT_PREFERRED,
  NFT_INPUT_CHARS_MAX,
  COPROCESS_TRANSACTION_CHARS_MAX,
} from "../limits.ts";
import type { HostSystem } from "../system.ts";
import { Coprocess } from "./coprocess.ts";
import { flowTable } from "./flow-zones.ts";
import { readFailures } from "./read-failures.ts";
import { runInSlices } from "./run-in-slices.ts";
import { listLinks } from "./underlay.ts";
import { wakeTable } from "./wake-clients.ts";
import { WireGuard } from "./wireguard.ts";

/** Reads and changes devices, neighbours and nftables of the kernel with the host's programs. */
export class Kernel {
  readonly #system: HostSystem;
  readonly #config: HostConfig;
  readonly #ip: Coprocess;
  readonly #bridge: Coprocess;
  readonly #nft: Coprocess;
  readonly #wireGuard: WireGuard;
  /** The static rules as nft listed them after they were written, by family. */
  readonly #staticRules = new Map<string, string>();
  readonly #heldTables = new Set<string>();

  /** Whether the host has the table for IPv6 too, which encrypted networks need. */
  hasIpv6Table = false;

  /** Whether it has the table for isolated networks. */
  hasBridgeTable = false;

  /** Port of the DNS server on `127.0.0.1`. */
  dnsPort: number = DNS_PORT_PREFERRED;

  constructor(system: HostSystem, config: HostConfig, privateKey: string) {
    this.#system = system;
    this.#config = config;
    this.#wireGuard = new WireGuard(system, config, privateKey);
    this.#ip = batchProgram(system, "ip");
    this.#bridge = batchProgram(system, "bridge");
    this.#nft = new Coprocess(system, {
      program: "nft",
      args: ["-i"],
      end: () => ({ text: "describe ip daddr", seen: /^payload expression, .*\n/m }),
    });
  }

  /** Executes a plan. Continues after errors, and returns them. */
  async execute(plan: CommandPlan): Promise<string[]> {
    const failures = await this.#wireGuard.apply(plan.wireGuard);
    // `ip` and `bridge` exit at a line whose WireGuard device is missing, and would skip the other
    // networks.
    const broken = failures.length === 0 ? undefined : ` ${wireGuardPrefix(this.#config)}`;
    const isPossible = (line: string): boolean => broken === undefined || !line.includes(broken);
    failures.push(...(await this.#changeLinks(plan.links.filter(isPossible))));
    failures.push(...(await runLines(this.#bridge, plan.paths.filter(isPossible))));
    failures.push(...(await this.#writeSettings(plan.settings)));
    const refused = await this.changeTable(plan.table);
    // Without its nftables rules, a virtual IP would lead to services of this host.
    failures.push(...(refused.length > 0 ? refused : await runLines(this.#ip, plan.virtualIps)));
    failures.push(...(await runLines(this.#bridge, plan.oldPaths)));
    failures.push(...(await this.#changeLinks(plan.oldLinks)));
    return failures;
  }

  /**
   * Reads all resources of this package. Creates the table if it does not exist, and repairs its
   * static part.
   */
  async read(settings: readonly string[]): Promise<Resource[]> {
    await this.#forgetDevices();
    // Not in parallel, because starting a program blocks this process for a moment.
    const tables: (readonly Resource[])[] = [];
    for (const table of this.#tables) tables.push((await this.#readTable(table)).resources);
    const links = await this.#readLinks();
    const found = await Promise.all(settings.map((path) => this.#readSetting(path)));
    return [...tables.flat(), ...links, ...found.flat()];
  }

  /** Reads what only WireGuard knows of its device. A host without the table for IPv6 has none. */
  async readWireGuard(): Promise<unknown> {
    return this.hasIpv6Table ? this.#wireGuard.readSettings() : undefined;
  }

  /** Reads the resources in the table of an earlier process. Empty if there is none. */
  async peekTable(): Promise<readonly Resource[]> {
    const ipv4 = await this.#listTable(ipv4Table(this.#options));
    const ipv6 = await this.#listTable(ipv6Table(this.#options));
    const bridge = await this.#listTable(bridgeTable(this.#config));
    this.hasIpv6Table = ipv6 !== undefined;
    this.hasBridgeTable = bridge !== undefined;
    return [ipv4, ipv6, bridge].flatMap((table) => table?.resources ?? []);
  }

  /**
   * Sets up the ports of members; see {@link portLines}. Returns the errors, and the devices that
   * it found.
   * @param only The only bridge to look at.
   */
  async setUpPorts(
    isWanted: (bridge: string) => boolean,
    only?: string,
  ): Promise<{ readonly failures: string[]; readonly links: readonly Link[] }> {
    const filter = only === undefined ? [] : ["master", only];
    const links = await listLinks(this.#system, "-d", "-j", "link", "show", ...filter);
    return { failures: await runLines(this.#ip, portLines(links, isWanted)), links };
  }

  /**
   * Keeps address translation on while a firewall reloads. The kernel turns it off when its last
   * rule is removed, and this host would then reset the existing connections. `nft flush ruleset`
   * skips a table that a running process owns. Does nothing before Linux 5.12, which has no such
   * tables.
   *
   * Also replaces an `nft` that has grown, because it keeps every command in memory. Its tables end
   * with it.
   */
  async holdTranslation(): Promise<void> {
    // `quit` makes `nft` exit, so this call is expected to reject.
    if (this.#nft.chars > NFT_INPUT_CHARS_MAX) {
      await this.#nft.send(["quit"]).catch(() => undefined);
    }
    for (const { family, table } of this.#ipTables) {
      const held = `${family} ${table}_hold`;
      this.#heldTables.add(held);
      await this.changeTable([
        `add table ${held} { flags owner; }`,
        `add chain ${held} hold { type nat hook prerouting priority 0; policy accept; }`,
        `flush chain ${held} hold`,
        `add rule ${held} hold ct state new accept`,
      ]);
    }
  }

  /**
   * Removes everything that this package has created. The table is last, because it protects the
   * rest. Returns the errors.
   */
  async removeAll(): Promise<string[]> {
    const links = (await this.#readLinks()).flatMap((link) =>
      isDevice(link) ? [`link del ${link.name}`] : [],
    );
    const failures = await runLines(this.#ip, links);
    await this.changeTable(Array.from(this.#heldTables, (held) => `delete table ${held}`));
    this.#heldTables.clear();
    const tables = this.#tables.flatMap((each) =>
      [each.table, flowTable(each.table), wakeTable(each.table)].map((table) => ({
        ...each,
        table,
      })),
    );
    const failure = await this.#load(tables.flatMap(removalCommands));
    if (failure !== undefined) return [...failures, `nft: ${failure}`];
    this.hasIpv6Table = false;
    this.hasBridgeTable = false;
    return failures;
  }

  /** Runs commands of nftables in one transaction. Returns the errors. */
  async changeTable(commands: readonly string[]): Promise<string[]> {
    if (commands.length === 0) return [];
    const line = commands.join("; ");
    const failure =
      line.length > COPROCESS_TRANSACTION_CHARS_MAX
        ? await this.#load(commands)
        : errorIn((await this.#nft.send([line])).output);
    return failure === undefined ? [] : [`nft: ${failure}`];
  }

  async close(): Promise<void> {
    await Promise.all([this.#ip.close(), this.#bridge.close(), this.#nft.close()]);
  }

  get #options(): HostConfig & TableOptions {
    return { ...this.#config, dnsPort: this.dnsPort };
  }

  get #tables(): TableDefinition[] {
    return [...this.#ipTables, ...(this.hasBridgeTable ? [bridgeTable(this.#config)] : [])];
  }

  get #ipTables(): TableDefinition[] {
    return [ipv4Table(this.#options), ...(this.hasIpv6Table ? [ipv6Table(this.#options)] : [])];
  }

  async #changeLinks(lines: readonly string[]): Promise<string[]> {
    const failures = await runLines(this.#ip, lines);
    // Restart the programs: they cache device names, which may now belong to new devices.
    if (lines.some((line) => line.startsWith("link del "))) await this.#forgetDevices();
    return failures;
  }

  async #readTable(definition: TableDefinition): Promise<FoundTable> {
    const { family, table } = definition;
    const written = this.#staticRules.get(family);
    const before = written === undefined ? undefined : await this.#listTable(definition);
    if (before !== undefined && before.staticRules === written) return before;
    const failure =
      (await this.#load(tableCommands(definition))) && (await this.#replaceTable(definition));
    if (failure !== undefined) throw new Error(`nft: ${failure}`);
    const after = await this.#listTable(definition);
    if (after === undefined) throw new Error(`nft: another program removed the table ${table}`);
    this.#staticRules.set(family, after.staticRules);
    return after;
  }

  /**
   * Replaces a table of another release, whose sets have other types. Its elements and balancers
   * move in the same transaction, so that no connection is refused. If they do not fit, the
   * comparison adds them a moment later.
   */
  async #replaceTable(definition: TableDefinition): Promise<string | undefined> {
    const commands = [...removalCommands(definition), ...tableCommands(definition)];
    const { resources = [] } = (await this.#listTable(definition)) ?? {};
    const changes = resources.map((after) => ({ before: undefined, after }));
    const content = await runInSlices(planOf(changes, definition.table));
    return (await this.#load([...commands, ...content.table])) && this.#load(commands);
  }

  async #listTable({ family, table, chains }: TableDefinition): Promise<FoundTable | undefined> {
    const args = ["-j", "list", "table", family, table];
    const { exitCode, output } = await this.#system.run("nft", args);
    if (exitCode !== 0) return undefined;
    return runInSlices(readTable(output, Object.keys(chains)));
  }

  async #readLinks(): Promise<Resource[]> {
    const list = async (program: string, args: string): Promise<string> => {
      const { exitCode, output, errors } = await this.#system.run(program, args.split(" "));
      if (exitCode !== 0) throw new Error(`${program} ${args}: ${errors.trim()}`);
      return output;
    };
    const listings = {
      bridges: await list("ip", "-d -j link show type bridge"),
      tunnels: await list("ip", "-d -j link show type vxlan"),
      addresses: await list("ip", "-j addr show type bridge"),
      neighbours: await list("ip", "-j neigh show nud permanent"),
      proxies: this.hasIpv6Table ? await list("ip", "-j -6 neigh show proxy") : "",
      paths: await list("bridge", "-j fdb show"),
    };
    const links = await runInSlices(readLinks(listings, this.#options));
    return [...links, ...(await this.#wireGuard.read())];
  }

  async #readSetting(path: string): Promise<Resource[]> {
    const value = await this.#system.readSetting(path);
    return value === undefined ? [] : [{ kind: "setting", path, value }];
  }

  async #writeSettings(settings: CommandPlan["settings"]): Promise<string[]> {
    const failures: string[] = [];
    for (const [path, value] of settings) {
      try {
        await this.#system.writeSetting(path, value);
      } catch (error) {
        failures.push(`/proc/sys/${path}: ${String(error)}`);
      }
    }
    return failures;
  }

  /** Runs commands in one transaction. Returns the error, if any. */
  async #load(commands: readonly string[]): Promise<string | undefined> {
    const { exitCode, errors } = await this.#system.run(
      "nft",
      ["-f", "-"],
      `${commands.join("\n")}\n`,
    );
    return exitCode === 0 ? undefined : (errorIn(errors) ?? errors.trim());
  }

  async #forgetDevices(): Promise<void> {
    await Promise.all([this.#ip.close(), this.#bridge.close()]);
  }
}

/**
 * `ip` and `bridge` print the line number of failed commands. So the last line is an invalid
 * command, whose error marks the end.
 */
function batchProgram(system: HostSystem, program: string): Coprocess {
  return new Coprocess(system, {
    program,
    args: ["-force", "-batch", "-"],
    end: (line) => ({
      text: "end-of-lines",
      seen: new RegExp(`^.*end-of-lines.*\n(?:.*\n)*?Command failed -:${line}\n`, "m"),
    }),
  });
}

/** Commands that delete the table. They also succeed if it does not exist. */
function removalCommands({ family, table }: TableDefinition): string[] {
  return [`add table ${family} ${table}`, `delete table ${family} ${table}`];
}

async function runLines(program: Coprocess, lines: readonly string[]): Promise<string[]> {
  if (lines.length === 0) return [];
  const { output, firstLine } = await program.send(lines);
  return readFailures(output, lines, firstLine);
}

function errorIn(output: string): string | undefined {
  return /^.*Error: .*$/m.exec(output)?.[0].replace(/^.*Error: /, "");
}
