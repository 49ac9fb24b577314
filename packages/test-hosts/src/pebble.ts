import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCommand } from "./command.ts";
import { Daemon } from "./daemon.ts";
import { freePorts } from "./free-ports.ts";
import type { Host } from "./host.ts";

/** Time for Pebble to listen after its start, in which it creates RSA keys. */
const PEBBLE_START_TIMEOUT_MS = 60_000;

export interface PebbleOptions {
  /** Default: this machine, with free ports on its loopback address. */
  readonly host?: Host;
  /** The port at which it fetches challenges. Default 80. */
  readonly httpPort?: number;
  /** Keys for external account binding in base64url, by id. Default: accounts need none. */
  readonly externalKeys?: Readonly<Record<string, string>>;
  /**
   * Variables such as `PEBBLE_WFE_NONCEREJECT`. By default it refuses 5 % of the nonces, and
   * validates each order anew.
   */
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * An ACME certificate authority for tests, with a DNS server that knows only the names that a test
 * gives it.
 */
export interface Pebble extends AsyncDisposable {
  readonly directoryUrl: string;
  /** The file with the root of its own HTTPS server, for `--ca-file`. */
  readonly serverRootFile: string;
  /** The file with the root of the certificates that it issues, for `curl --cacert`. */
  readonly issuingRootFile: string;
  /** `ADDRESS:PORT` of the DNS server. On a host the port is 53, so `resolv.conf` can name it. */
  readonly dnsServer: string;
  /** Replaces the IPv4 addresses of a name. */
  setAddresses(name: string, addresses: readonly string[]): Promise<void>;
  stop(): Promise<void>;
}

type Argv = [string, ...string[]];

/**
 * Starts Debian's `pebble` and `pebble-challtestsrv`. The tag is `pebble`. A host has one at a
 * time.
 */
export async function startPebble(options: PebbleOptions = {}): Promise<Pebble> {
  const { host } = options;
  const address = host?.address ?? process.env["TEST_HOST"] ?? "127.0.0.1";
  const ports = host ? [14_000, 15_000, 53, 8055] : await freePorts(address, 4);
  const [acme = "", management = "", dns = "", dnsApi] = ports.map((port) => `${address}:${port}`);
  const directory = await mkdtemp(join(host?.directory ?? tmpdir(), "pebble-"));
  const serverRootFile = join(directory, "server.pem");
  const issuingRootFile = join(directory, "root.pem");
  const directoryUrl = `https://${acme}/dir`;
  const there = (argv: Argv): Argv => host?.command(argv) ?? argv;
  const curl = (...args: string[]): Promise<string> =>
    runCommand(there(["curl", "-sSf", "--noproxy", "*", "--cacert", serverRootFile, ...args]));
  const setAddresses = async (name: string, addresses: readonly string[]): Promise<void> => {
    const body = JSON.stringify({ host: name, addresses });
    await curl("-d", body, `http://${dnsApi}/clear-a`);
    if (addresses.length > 0) await curl("-d", body, `http://${dnsApi}/add-a`);
  };
  const daemons: Daemon[] = [];
  const start = async (what: string, argv: Argv, probe: () => Promise<unknown>): Promise<void> => {
    const isReady = async (): Promise<boolean> => (await probe().catch(() => false)) !== false;
    const [logFile, timeoutMs] = [join(directory, `${what}.log`), PEBBLE_START_TIMEOUT_MS];
    daemons.push(await Daemon.start({ what, argv: there(argv), logFile, timeoutMs, isReady }));
  };
  const stop = async (): Promise<void> => {
    await Promise.all(daemons.map((daemon) => daemon.end("SIGKILL")));
    await rm(directory, { recursive: true, force: true });
  };
  try {
    const off = ["-defaultIPv4=", "-defaultIPv6=", "-http01=", "-https01=", "-tlsalpn01="];
    const dnsArgv: Argv = ["pebble-challtestsrv", ...off, `-dns01=${dns}`, `-management=${dnsApi}`];
    const argv = await configure(directory, { address, acme, management }, options);
    await start("pebble-challtestsrv", dnsArgv, () => setAddresses("ready.test", []));
    await start("pebble", [...argv, "-dnsserver", dns], async () => {
      await curl(directoryUrl);
      await curl("-o", issuingRootFile, `https://${management}/roots/0`);
    });
  } catch (error) {
    await stop();
    throw error;
  }
  const facts = { directoryUrl, serverRootFile, issuingRootFile, dnsServer: dns };
  return { ...facts, setAddresses, stop, [Symbol.asyncDispose]: stop };
}

/** Writes Pebble's files, and returns its command. */
async function configure(
  directory: string,
  { address, acme, management }: Readonly<Record<"address" | "acme" | "management", string>>,
  { httpPort = 80, externalKeys, env }: PebbleOptions,
): Promise<Argv> {
  const pebble = {
    listenAddress: acme,
    managementListenAddress: management,
    certificate: join(directory, "server.pem"),
    privateKey: join(directory, "server.key"),
    httpPort,
    externalAccountBindingRequired: externalKeys !== undefined,
    externalAccountMACKeys: externalKeys,
  };
  const configFile = join(directory, "config.json");
  await writeFile(configFile, JSON.stringify({ pebble }));
  await createServerCertificate(address, pebble.certificate, pebble.privateKey);
  const variables = Object.entries({ PEBBLE_VA_NOSLEEP: "1", PEBBLE_AUTHZREUSE: "0", ...env });
  return ["env", ...variables.map((pair) => pair.join("=")), "pebble", "-config", configFile];
}

function createServerCertificate(address: string, file: string, keyFile: string): Promise<string> {
  const request =
    "req -x509 -nodes -days 2 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=pebble";
  const names = `subjectAltName=IP:${address}`;
  return runCommand([
    "openssl",
    ...request.split(" "),
    "-addext",
    names,
    "-out",
    file,
    "-keyout",
    keyFile,
  ]);
}
