import { createPrivateKey, createPublicKey, randomBytes } from "node:crypto";
import type { HostConfig } from "../core/config.ts";
import { isKey, tunnelAddress, wireGuardName, wireGuardPrefix } from "../core/encryption.ts";
import type { ResourceChange } from "../core/resource-set.ts";
import type { OfKind, Resource } from "../core/resource.ts";
import { WIREGUARD_KEEPALIVE_SECONDS, WIREGUARD_PEERS_AT_ONCE_MAX } from "../limits.ts";
import type { HostSystem } from "../system.ts";
import { listLinks } from "./underlay.ts";

/** The keys of a WireGuard device, in base64. */
interface KeyPair {
  readonly privateKey: string;
  readonly publicKey: string;
}

const KEY_BYTES = 32;

/** What precedes the bytes of an X25519 private key in PKCS #8 (RFC 8410). */
const PKCS8_HEADER = Buffer.from("302e020100300506032b656e04220420", "hex");

/** Derives the key pair from a private key, by default a new one. */
function keyPairOf(privateKey: string = randomBytes(KEY_BYTES).toString("base64")): KeyPair {
  const key = Buffer.concat([PKCS8_HEADER, Buffer.from(privateKey, "base64")]);
  const encoded = createPublicKey(createPrivateKey({ key, format: "der", type: "pkcs8" })).export({
    format: "der",
    type: "spki",
  });
  return { privateKey, publicKey: encoded.subarray(-KEY_BYTES).toString("base64") };
}

type Device = OfKind<"wireguard">;
type Peer = OfKind<"peer">;

/**
 * The keys of the device that an earlier process left, or else those of the private key `given`, or
 * new ones.
 */
export async function adoptKeys(
  system: HostSystem,
  devicePrefix: string,
  given?: string,
): Promise<KeyPair> {
  const [device] = await listDevices(system, devicePrefix);
  if (device === undefined) return keyPairOf(given);
  const key = (await system.run("wg", ["show", device, "private-key"])).output.trim();
  return keyPairOf(isKey(key) ? key : given);
}

/** Reads and changes the WireGuard device of this host and its peers. */
export class WireGuard {
  readonly #system: HostSystem;
  readonly #config: HostConfig;
  readonly #privateKey: string;
  /**
   * The endpoints as written. WireGuard replaces them by the source address of a peer's packets,
   * which does not count as drift.
   */
  readonly #endpoints = new Map<string, string>();

  constructor(system: HostSystem, config: HostConfig, privateKey: string) {
    this.#system = system;
    this.#config = config;
    this.#privateKey = privateKey;
  }

  async read(): Promise<Resource[]> {
    const resources: Resource[] = [];
    for (const name of await listDevices(this.#system, this.#config.devicePrefix)) {
      const [own = [], ...peers] = await this.#dump(name);
      resources.push(await this.#readDevice(name, own));
      resources.push(...peers.map((fields) => this.#readPeer(name, fields)));
    }
    return resources;
  }

  /** The key, port and peers of this host's device. Unlike `read`, it starts only one program. */
  async readSettings(): Promise<unknown> {
    const { publicKey } = this.#config;
    if (publicKey === undefined) return undefined;
    const name = wireGuardName(this.#config, publicKey);
    const [[, ...own] = [], ...peers] = await this.#dump(name);
    return [own, peers.map((fields) => this.#readPeer(name, fields))];
  }

  /** Creates or repairs the device, and adds, changes and removes peers. Returns the errors. */
  async apply(changes: readonly ResourceChange[]): Promise<string[]> {
    try {
      const peers: string[][] = [];
      let device = "";
      for (const { before, after } of changes) {
        if (after?.kind === "wireguard") await this.#putDevice(after, before !== undefined);
        const peer = after ?? before;
        if (peer?.kind !== "peer") continue;
        device = peer.device;
        peers.push(after === undefined ? this.#removePeer(peer) : this.#putPeer(peer));
      }
      for (let at = 0; at < peers.length; at += WIREGUARD_PEERS_AT_ONCE_MAX) {
        const some = peers.slice(at, at + WIREGUARD_PEERS_AT_ONCE_MAX);
        await this.#run("wg", ["set", device, ...some.flat()]);
      }
      return [];
    } catch (error) {
      this.#endpoints.clear();
      return [`WireGuard: ${error instanceof Error ? error.message : String(error)}`];
    }
  }

  /** The fields of the device, and then those of each peer. Empty if there is no such device. */
  async #dump(name: string): Promise<string[][]> {
    const { output } = await this.#system.run("wg", ["show", name, "dump"]);
    return output
      .split("\n")
      .filter((line) => line !== "")
      .map((line) => line.split("\t"));
  }

  async #readDevice(name: string, [, publicKey, port]: readonly string[]): Promise<Device> {
    const [link] = await listLinks(this.#system, "-j", "addr", "show", "dev", name);
    const { flags = [], mtu = 0, addr_info = [] } = link ?? {};
    const isSound = flags.includes("UP") && publicKey === this.#config.publicKey;
    // A device without a key shows "(none)", which is no base64.
    const own = addr_info.find(({ local }) => isSound && local === tunnelAddress(publicKey ?? ""));
    const address = own === undefined ? "" : `${own.local ?? ""}/${own.prefixlen ?? 0}`;
    return { kind: "wireguard", name, port: Number(port), mtu, address };
  }

  #readPeer(device: string, [publicKey = "", , found = "", allowed]: readonly string[]): Peer {
    const isSound = allowed === allowedAddress(publicKey) && found !== "(none)";
    const endpoint = isSound ? (this.#endpoints.get(publicKey) ?? found) : "";
    return { kind: "peer", device, publicKey, endpoint };
  }

  async #putDevice({ name, port, mtu, address }: Device, isThere: boolean): Promise<void> {
    if (!isThere) await this.#create(name);
    // The key goes through a pipe, because all users can read arguments. `wg` cannot open the
    // socket that Node provides.
    const script = 'cat | wg set "$0" private-key /dev/stdin listen-port "$1"';
    await this.#run("sh", ["-c", script, name, String(port)], this.#privateKey);
    await this.#run("ip", ["link", "set", name, "mtu", String(mtu), "addrgenmode", "none"]);
    await this.#system.writeSetting(`net/ipv6/conf/${name}/disable_ipv6`, "0");
    const lines = `link set ${name} up\naddr replace ${address} dev ${name} nodad\n`;
    await this.#run("ip", ["-batch", "-"], lines);
  }

  async #create(name: string): Promise<void> {
    this.#endpoints.clear();
    const { exitCode } = await this.#system.run("ip", ["link", "add", name, "type", "wireguard"]);
    if (exitCode === 0) return;
    // `wireguard-go` runs in the background until its device is deleted. In its own session it gets
    // no signals for this process. With LOG_LEVEL it would keep this process's pipes open.
    await this.#run("env", ["-u", "LOG_LEVEL", "setsid", "wireguard-go", name]);
  }

  #putPeer({ publicKey, endpoint }: Peer): string[] {
    this.#endpoints.set(publicKey, endpoint);
    return [
      ...["peer", publicKey, "endpoint", endpoint, "allowed-ips", allowedAddress(publicKey)],
      ...["persistent-keepalive", String(WIREGUARD_KEEPALIVE_SECONDS)],
    ];
  }

  #removePeer({ publicKey }: Peer): string[] {
    this.#endpoints.delete(publicKey);
    return ["peer", publicKey, "remove"];
  }

  async #run(program: string, args: readonly string[], input?: string): Promise<void> {
    const { exitCode, errors } = await this.#system.run(program, args, input);
    if (exitCode !== 0) throw new Error(errors.trim().replace(/^[^]*\n/, ""));
  }
}

function allowedAddress(publicKey: string): string {
  return `${tunnelAddress(publicKey)}/128`;
}

async function listDevices(system: HostSystem, devicePrefix: string): Promise<string[]> {
  const links = await listLinks(system, "-brief", "-j", "link", "show");
  const prefix = wireGuardPrefix({ devicePrefix });
  return links.flatMap(({ ifname = "" }) => (ifname.startsWith(prefix) ? [ifname] : []));
}
