import type { HostNetworkDependencies } from "./dependencies.ts";

type DnsFirewallDependencies = Pick<HostNetworkDependencies, "system" | "config" | "logger">;

/** A chain in the output of `nft -j`. */
interface Chain {
  readonly family: string;
  readonly table: string;
  readonly name: string;
  readonly type?: string;
  readonly hook?: string;
}

/**
 * Lets the DNS queries of members pass the host's firewall, and nothing else. A packet must be
 * accepted by every chain of the input hook, so each one that drops by default gets a rule.
 */
export class DnsFirewall {
  readonly #deps: DnsFirewallDependencies;
  /** The last failures, so that each is logged only once. */
  #failures: readonly string[] = [];

  constructor(deps: DnsFirewallDependencies) {
    this.#deps = deps;
  }

  /** Whether the last attempt has failed. */
  get hasFailed(): boolean {
    return this.#failures.length > 0;
  }

  /**
   * Adds the rules. A firewall that cannot be changed is only logged: it may let the queries pass
   * anyway, and must not stop the networks.
   */
  async ensure(): Promise<void> {
    const failures = [...(await this.#setIptables(true)), ...(await this.#setNftables(true))];
    if (failures.some((failure) => !this.#failures.includes(failure))) {
      const message = "could not open the firewall for DNS; accept the queries of members there";
      this.#deps.logger.warn(message, { failures });
    }
    this.#failures = failures;
  }

  async remove(): Promise<void> {
    await this.#setIptables(false);
    await this.#setNftables(false);
  }

  get #comment(): string {
    return `${this.#deps.config.table}-dns`;
  }

  /** Adds or removes the iptables rule. This also covers ufw and iptables-legacy. */
  async #setIptables(isWanted: boolean): Promise<string[]> {
    const { system, config } = this.#deps;
    const { output } = await system.run("iptables", ["-w", "-S", "INPUT"]);
    const isThere = output.includes(` --comment ${this.#comment} `);
    // Another chain may drop the rest.
    const mayDrop = /^-P INPUT DROP|^-A INPUT /m.test(output);
    if (isWanted ? isThere || !mayDrop : !isThere) return [];
    const rule = `INPUT -i ${config.devicePrefix}-+ -d 127.0.0.1 -m conntrack --ctstate DNAT --ctorigdstport 53 -m comment --comment ${this.#comment} -j ACCEPT`;
    return this.#run("iptables", ["-w", isWanted ? "-I" : "-D", ...rule.split(" ")]);
  }

  async #setNftables(isWanted: boolean): Promise<string[]> {
    const { system, config } = this.#deps;
    const comment = `comment "${this.#comment}"`;
    // Without the original port: nft would list that in a form that it cannot load.
    const rule = `iifname "${config.devicePrefix}-*" ip daddr 127.0.0.1 ct status dnat accept ${comment}`;
    const failures: string[] = [];
    for (const { family, table, name } of await this.#inputChains()) {
      const chain = `${family} ${table} ${name}`;
      const { output } = await system.run("nft", ["-a", `list chain ${chain}`]);
      const [, handle] = new RegExp(`${comment} # handle (\\d+)`).exec(output) ?? [];
      if (!isWanted && handle !== undefined) {
        await this.#run("nft", [`delete rule ${chain} handle ${handle}`]);
      }
      if (isWanted && handle === undefined && dropsByDefault(output)) {
        failures.push(...(await this.#run("nft", [`insert rule ${chain} ${rule}`])));
      }
    }
    return failures;
  }

  /** Lists the input chains, except those of iptables, which cannot parse all nftables rules. */
  async #inputChains(): Promise<readonly Chain[]> {
    const { system, config } = this.#deps;
    const { exitCode, output } = await system.run("nft", ["-j", "list", "chains"]);
    if (exitCode !== 0) return [];
    const { nftables } = JSON.parse(output) as { nftables: readonly { chain?: Chain }[] };
    return nftables
      .flatMap(({ chain }) => (chain?.hook === "input" && chain.type === "filter" ? [chain] : []))
      .filter(({ family, name }) => family === "inet" || (family === "ip" && name !== "INPUT"))
      .filter(({ table }) => table !== config.table);
  }

  async #run(program: string, args: readonly string[]): Promise<string[]> {
    const { exitCode, errors } = await this.#deps.system.run(program, args);
    return exitCode === 0 ? [] : [`${program}: ${errors.trim()}`];
  }
}

/**
 * Whether a chain drops packets by policy or by an unconditional rule. False if it first accepts
 * translated packets, as firewalld does.
 */
function dropsByDefault(listing: string): boolean {
  const dropsRest = /policy drop;|^\s*((counter|log)\b.*)?\b(drop|reject)\b/m.test(listing);
  return dropsRest && !/^\s*ct status dnat accept/m.test(listing);
}
