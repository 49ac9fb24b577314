import type { HostSystem } from "../system.ts";

/** What the rules depend on. */
export interface FirewallOptions {
  readonly devicePrefix: string;
  /** Devices through which members reach other networks. */
  readonly uplinks: readonly string[];
}

/**
 * Adds iptables rules that accept the traffic of overlay networks, since Docker and firewalls make
 * the host drop unknown traffic. Forbidden traffic is dropped earlier, by the nftables table.
 */
export class Firewall {
  readonly #system: HostSystem;
  readonly #chain: string;
  #program: string;
  /** The rules as written, and as iptables listed them afterwards. */
  #written = "";
  #listed = "";

  constructor(system: HostSystem, table: string, program: "iptables" | "ip6tables" = "iptables") {
    this.#program = program;
    this.#system = system;
    this.#chain = table.toUpperCase();
  }

  /** Adds the rules if the host needs them. Returns the errors. */
  async ensure(options: FirewallOptions): Promise<string[]> {
    const anchor = await this.#findAnchor();
    if (anchor === undefined) return [];
    const rules = rulesOf(this.#chain, options);
    const listed = await this.#list(this.#chain);
    if (rules !== this.#written || listed === undefined || listed !== this.#listed) {
      const input = `*filter\n:${this.#chain} - [0:0]\n${rules}COMMIT\n`;
      const args = ["-w", "--noflush"];
      const { exitCode, errors } = await this.#system.run(`${this.#program}-restore`, args, input);
      if (exitCode !== 0) return [`${this.#program}-restore: ${errors.trim()}`];
      this.#written = rules;
      this.#listed = (await this.#list(this.#chain)) ?? "";
    }
    const jump = [anchor, "-j", this.#chain];
    if ((await this.#iptables(["-C", ...jump])).exitCode === 0) return [];
    const { exitCode, errors } = await this.#iptables(["-I", ...jump]);
    return exitCode === 0 ? [] : [`${this.#program}: ${errors.trim()}`];
  }

  async remove(): Promise<void> {
    await this.#findAnchor();
    if ((await this.#list(this.#chain)) === undefined) return;
    for (const anchor of ANCHORS) {
      // Another program may have added the jump again.
      const isGone = async (): Promise<boolean> =>
        (await this.#iptables(["-D", anchor, "-j", this.#chain])).exitCode !== 0;
      for (let attempt = 0; attempt < 8 && !(await isGone()); attempt += 1);
    }
    await this.#iptables(["-F", this.#chain]);
    await this.#iptables(["-X", this.#chain]);
  }

  /**
   * Finds the chain to hook into. With Docker, `DOCKER-USER` runs before Docker's own rules.
   * Without Docker, or after `iptables -F` has removed Docker's rules, a firewall may drop
   * everything in `FORWARD`.
   */
  async #findAnchor(): Promise<string | undefined> {
    const { output, errors } = await this.#iptables(["-S", "FORWARD"]);
    const anchor = anchorIn(output);
    if (anchor !== undefined || !errors.includes("-legacy tables present")) return anchor;
    // In a container, iptables may be of the other variant than that of the host.
    const legacy = `${this.#program}-legacy`;
    const other = anchorIn((await this.#system.run(legacy, ["-w", "-S", "FORWARD"])).output);
    if (other !== undefined) this.#program = legacy;
    return other;
  }

  async #list(chain: string): Promise<string | undefined> {
    const { exitCode, output } = await this.#iptables(["-S", chain]);
    return exitCode === 0 ? output : undefined;
  }

  #iptables(args: readonly string[]): ReturnType<HostSystem["run"]> {
    return this.#system.run(this.#program, ["-w", ...args]);
  }
}

const ANCHORS = ["DOCKER-USER", "FORWARD"];

function anchorIn(forward: string): string | undefined {
  if (/^-A FORWARD -j DOCKER-USER$/m.test(forward)) return "DOCKER-USER";
  return /^-P FORWARD DROP|^-A FORWARD -j (DROP|REJECT)/m.test(forward) ? "FORWARD" : undefined;
}

function rulesOf(chain: string, { devicePrefix, uplinks }: FirewallOptions): string {
  const overlays = `${devicePrefix}-+`;
  const answers = "-m conntrack --ctstate RELATED,ESTABLISHED";
  return [
    `-i ${overlays} -o ${overlays}`,
    `-o ${overlays} -m conntrack --ctstate RELATED,ESTABLISHED,DNAT`,
    `-i ${overlays} ${answers}`,
    ...uplinks.map((device) => `-i ${overlays} -o ${device}`),
  ]
    .map((match) => `-A ${chain} ${match} -j ACCEPT\n`)
    .join("");
}
