import { BlockList, isIP } from "node:net";
import type { Command } from "commander";
import type { NetworkJson, NetworkSpecJson } from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import { type CliIo, type FormatOptions, printCreated, printWarnings } from "../../io/cli-io.ts";
import { byName, shortId } from "../../io/output.ts";
import { renderTable } from "../../io/table.ts";
import { type CliCommand, withClient } from "../context.ts";
import { addObjectCommands, type ObjectCommandSpec, OBJECT_NAME } from "../objects.ts";
import { pairs, refuse } from "../service-options/values.ts";

type CreateOptions = FormatOptions & { readonly driver: string } & Readonly<
    Record<"attachable" | "ingress" | "internal" | "ipv6", boolean> &
      Record<"subnet" | "gateway" | "ipRange" | "label" | "opt", readonly string[]>
  >;

type OwnOptions = Readonly<Record<"trunc" | "verbose" | "force", boolean>>;

/** `network create | grow-ingress | ls | inspect | rm` */
export function addNetworkCommands(program: CliCommand, io: CliIo): void {
  const byComma = (text: string): string[] => text.split(",");
  const group = program.subcommand("network", "manage networks");
  group
    .subcommand("create", "create a network; `service create --network NAME` connects tasks to it")
    .argument("<name>", "name of the network")
    .option(
      "-d, --driver <driver>",
      "network driver; drivers other than overlay create the network in this node's Docker Engine",
      "overlay",
    )
    .listOption(
      "--subnet <cidr>",
      "subnet, such as 10.1.0.0/24; one for IPv4 and one for IPv6 (default: a free one)",
      byComma,
    )
    .listOption("--gateway <address>", "gateway of a subnet", byComma)
    .listOption("--ip-range <cidr>", "allocate addresses from this part of a subnet", byComma)
    .flag("--ipv6", "also assign IPv6 addresses to tasks")
    .flag("--attachable", "allow standalone containers to attach")
    .flag("--internal", "block access to other networks")
    .flag("--ingress", "use this network for published ports; remove the old ingress network first")
    .listOption(
      "-o, --opt <key=value>",
      "driver option: encrypted, or com.docker.network.driver.mtu=BYTES (repeatable)",
    )
    .listOption("--label <key=value>", "label of the network (repeatable)")
    .formatOption()
    .action(async (name: string, options: CreateOptions, command: Command) => {
      const spec = networkSpec(name, options);
      const { Id, Warning } = await withClient(command, io, (client) =>
        client.networks.create(spec),
      );
      printCreated({ ID: Id, Warnings: Warning === "" ? [] : [Warning] }, options, io);
    });
  addGrowIngress(group, io);
  const kind: ObjectCommandSpec<NetworkJson, OwnOptions> = {
    naming: OBJECT_NAME,
    filters: "id, name, label, driver, scope, type or dangling",
    removal: "remove networks that no service or container uses",
    list: async (client, filters) => (await client.networks.list({ filters })).sort(byName),
    inspect: (client, name, { verbose }) => client.networks.inspect(name, { verbose }),
    remove: (client, name, { force }) =>
      client.networks.remove(name).catch((error: unknown) => {
        if (!force || !isNotFound(error)) throw error;
      }),
    idOf: ({ Id }, { trunc }) => (trunc ? shortId(Id) : Id),
    printList: (networks, _client, options) => {
      const rows = networks.map((found) => {
        const subnets = (found.IPAM.Config ?? []).map(({ Subnet }) => Subnet).join(", ");
        return [kind.idOf(found, options), found.Name, found.Driver, found.Scope, subnets];
      });
      io.out(renderTable(["ID", "NAME", "DRIVER", "SCOPE", "SUBNETS"], rows, options));
    },
  };
  const { inspect, rm } = addObjectCommands(group, kind, io);
  inspect.flag("-v, --verbose", "also show the services and their tasks");
  rm.flag("-f, --force", "do not fail if a network does not exist");
}

function addGrowIngress(group: CliCommand, io: CliIo): void {
  group
    .subcommand("grow-ingress", "enlarge the network behind routes and published ports")
    .option("--subnet <cidr>", "new IPv4 subnet, such as 10.61.0.0/18 (default: a free one)")
    .clientAction(async (client, { subnet }: { readonly subnet?: string }) => {
      const { Subnet, Warnings } = await client.networks.growIngress({ subnet });
      printWarnings(Warnings, io);
      io.out(
        `The ingress network is now ${Subnet}. Running tasks stay in the retired one until they are replaced.\n`,
      );
    });
}

function networkSpec(name: string, options: CreateOptions): NetworkSpecJson {
  const { subnet: subnets } = options;
  const gateways = bySubnet("--gateway", options.gateway, subnets);
  const ranges = bySubnet("--ip-range", options.ipRange, subnets);
  const config = subnets.map((Subnet) => ({
    Subnet,
    Gateway: gateways.get(Subnet),
    IPRange: ranges.get(Subnet),
  }));
  return {
    Name: name,
    Driver: options.driver,
    Labels: pairs(options.label),
    Options: pairs(options.opt),
    Attachable: options.attachable,
    Ingress: options.ingress,
    Internal: options.internal,
    EnableIPv6: options.ipv6 || undefined,
    IPAM: { Driver: "default", Config: config },
  };
}

/** Assigns each address or range to the subnet that contains it. @throws InvalidArgumentError */
function bySubnet(flag: string, values: readonly string[], subnets: readonly string[]) {
  const found = new Map<string, string>();
  for (const value of values) {
    const subnet =
      subnets.find((cidr) => contains(cidr, value.replace(/\/\d+$/, ""))) ??
      refuse(`${flag} ${value} is in no --subnet. Nothing changed.`);
    if (found.has(subnet)) {
      refuse(`the subnet ${subnet} has more than one ${flag}. Nothing changed.`);
    }
    found.set(subnet, value);
  }
  return found;
}

function contains(cidr: string, address: string): boolean {
  const [first = "", bits] = cidr.split("/");
  const family = isIP(first) === 6 ? "ipv6" : "ipv4";
  const subnet = new BlockList();
  try {
    subnet.addSubnet(first, Number(bits), family);
  } catch {
    refuse(`--subnet ${cidr} is not a subnet such as 10.1.0.0/24. Nothing changed.`);
  }
  return subnet.check(address, family);
}
