import * as z from "zod";
import { DOCTOR_CHAINS_MAX, DOCTOR_NETWORKS_MAX, DOCTOR_PROBES_MAX } from "../limits.ts";

const text = z.string().max(1_000);
const port = z.number().int().min(1).max(65_535);
const address = z.object({ host: text, port });
/** A name that is safe to include in a printed command. */
const name = z.string().regex(/^[\w.-]{1,64}$/);

/** A chain of nftables, or of iptables, that may drop packets. */
export const chainSchema = z.object({
  family: z.enum(["ip", "ip6", "inet"]),
  table: name,
  name,
  hook: z.enum(["input", "forward"]),
  /** Whether iptables-legacy has listed it. `iptables` may be the other variant. */
  isLegacy: z.boolean().optional(),
  /** Whether it drops packets by default, and has no rule for the devices of WireGuard. */
  lacksTunnelRule: z.boolean().optional(),
});

/** What a node knows of its firewall. */
export const firewallSchema = z.object({
  /** The program that owns the rules, and would overwrite direct changes. */
  manager: z.enum(["ufw", "firewalld"]).optional(),
  chains: z.array(chainSchema).max(DOCTOR_CHAINS_MAX),
  /** The zones of firewalld that the other node's packets may pass. */
  zones: z.array(name).max(DOCTOR_CHAINS_MAX).optional(),
  /** A source of a zone of firewalld that contains addresses of tasks. */
  sourceOfTasks: z.object({ zone: name, source: z.cidrv4() }).optional().catch(undefined),
});
export type Firewall = z.output<typeof firewallSchema>;

/** The prerequisite that a node lacks. Later releases may report other kinds. */
const missingPart = z
  .discriminatedUnion("kind", [
    z.object({ kind: z.enum(["package", "kernel-module"]), name }),
    z.object({ kind: z.literal("root") }),
  ])
  .optional()
  .catch(undefined);

const factsSchema = z.object({
  /**
   * Present if the node has no overlay networks. `isExpected`: its user or system cannot have them,
   * or they are off.
   */
  noOverlay: z.object({ reason: text, isExpected: z.boolean(), missing: missingPart }).optional(),
  noEncryption: text.optional(),
  missingForEncryption: missingPart,
  hasConntrack: z.boolean(),
  /** Published ports that other programs use. */
  portProblems: z.array(text).max(DOCTOR_PROBES_MAX),
  routes: z.array(z.object({ subnet: z.cidrv4(), device: text, isDirect: z.boolean() })).max(1_000),
  /** The device with the node's address. */
  device: name.optional(),
  /** The address from which its tunnels send. */
  localAddress: text,
  /** The MTU of each requested network that the node has set up. */
  mtus: z.record(z.string(), z.number().int().positive()),
  /** Absent if the node has not read the rules. */
  firewall: firewallSchema.optional(),
  /** What the node has failed to read, and why. */
  unreadable: z.array(z.object({ what: text, cause: text })).max(DOCTOR_PROBES_MAX),
});
export type DoctorFacts = z.output<typeof factsSchema>;

const datagramSchema = address.extend({
  /** Size of the IP packet. */
  bytes: z.number().int().min(0).max(65_535),
  /**
   * `node`: for the node's own socket. `host`: counted after the host's firewall. `tunnel`: counted
   * before it.
   */
  receiver: z.enum(["node", "host", "tunnel"]),
  /**
   * If set, the datagram is sent from the tunnels' local address, and counts only if it arrives
   * with this source address.
   */
  source: z.union([z.ipv4(), z.ipv6()]).optional(),
});
export type Datagram = z.output<typeof datagramSchema>;

const datagrams = z.object({
  /** Distinguishes these probes from other traffic. */
  token: z.number().int().min(0).max(0xffff_ffff),
  datagrams: z.array(datagramSchema).max(DOCTOR_PROBES_MAX),
});
export type Datagrams = z.output<typeof datagrams>;

const networkAddress = z.object({ networkId: text, address: z.ipv4() });

/** The calls of a manager to a node that it checks. */
export const DOCTOR_CALLS = {
  describe: {
    request: z.object({
      networks: z.array(networkAddress).max(DOCTOR_NETWORKS_MAX),
      /** The host of the other node. Absent if that node has no description. */
      peer: text.optional(),
    }),
    answer: factsSchema,
  },
  /**
   * Sends from a temporary member of a network: a DNS query, and datagrams that the host must
   * forward.
   */
  probeAsMember: {
    request: z.object({ network: networkAddress, outside: z.ipv4().optional() }),
    answer: z.object({ resolves: z.boolean(), forwards: z.boolean() }),
  },
  /** Opens a TCP connection. The response is the error, or empty. */
  connect: { request: address, answer: text },
  /** Starts to count these datagrams, until the next such call or the end of the connection. */
  expect: { request: datagrams },
  send: { request: datagrams },
  /** Whether each expected datagram has arrived. */
  arrived: { answer: z.array(z.boolean()).max(DOCTOR_PROBES_MAX) },
} as const;
