import { parseArgs } from "node:util";
import type { Address } from "../address.ts";
import type { SwimProfile } from "../options.ts";
import type { Tags } from "../serf/core/tags.ts";
import { ipBytes, isLoopback } from "../ip.ts";
import { parseAddress } from "../parse-address.ts";
import { UsageError } from "./usage-error.ts";

/** Parsed arguments. Only their syntax is checked. */
export interface AgentArguments {
  readonly listen: Address;
  readonly name: string;
  readonly seeds: readonly Address[];
  readonly tags: Tags;
  readonly isSerf: boolean;
  readonly key: string | undefined;
  readonly plaintext: boolean;
  readonly label: string | undefined;
  readonly profile: SwimProfile;
}

/** memberlist's default port. */
const PORT_DEFAULT = 7946;

const profiles: readonly string[] = ["local", "lan", "wan", "memberlist"] satisfies SwimProfile[];

/** Parses the arguments. Returns undefined if help is requested. @throws UsageError */
export function parseArguments(texts: readonly string[]): AgentArguments | undefined {
  const values = parse(texts);
  if (values.help) return undefined;
  const { bind, name, profile } = values;
  if (bind === undefined) throw new UsageError("--bind ADDRESS is required");
  if (name === undefined) throw new UsageError("--name NAME is required");
  if (!isProfile(profile)) throw new UsageError(`--profile must be one of ${profiles.join(", ")}`);
  const listen = parseListen(bind);
  const { key, plaintext } = values;
  const ip = ipBytes(listen.host);
  if (key === undefined && !plaintext && ip !== undefined && !isLoopback(ip)) {
    throw new UsageError(
      `without a key, anyone who reaches ${listen.host} could join: give --key, or --plaintext`,
    );
  }
  return {
    listen,
    name,
    seeds: values.join.map((text) => addressOf(text, "--join")),
    tags: Object.fromEntries(values.tag.map(parseTag)),
    isSerf: values.serf,
    key,
    plaintext,
    label: values.label,
    profile,
  };
}

function parse(texts: readonly string[]) {
  try {
    return parseArgs({
      args: [...texts],
      options: {
        help: { type: "boolean", short: "h", default: false },
        bind: { type: "string" },
        name: { type: "string" },
        join: { type: "string", multiple: true, default: [] },
        serf: { type: "boolean", default: false },
        tag: { type: "string", multiple: true, default: [] },
        key: { type: "string" },
        plaintext: { type: "boolean", default: false },
        label: { type: "string" },
        profile: { type: "string", default: "lan" },
      },
    }).values;
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

function isProfile(text: string): text is SwimProfile {
  return profiles.includes(text);
}

function parseListen(text: string): Address {
  const address = addressOf(text, "--bind");
  const ip = ipBytes(address.host);
  // Other members use this address, so `0.0.0.0` and `::` do not work.
  if (ip?.some((byte) => byte > 0) === true) return address;
  throw new UsageError(`--bind needs an IP address that other members can reach, not '${text}'`);
}

function addressOf(text: string, flag: string): Address {
  const address = parseAddress(text, PORT_DEFAULT);
  // With port 0, the system chooses a port to listen on.
  const portMin = flag === "--bind" ? 0 : 1;
  if (address === undefined || address.port < portMin || address.port > 65_535) {
    throw new UsageError(`${flag} must be HOST:PORT, not '${text}'`);
  }
  return address;
}

function parseTag(text: string): [string, string] {
  const end = text.indexOf("=");
  if (end < 1) throw new UsageError(`--tag must be KEY=VALUE, not '${text}'`);
  return [text.slice(0, end), text.slice(end + 1)];
}
