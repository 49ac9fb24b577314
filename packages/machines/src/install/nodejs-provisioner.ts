import { readFile } from "node:fs/promises";
import { dirname } from "node:path";
import { messageOf, quote } from "@waggle/client/internal";
import { MachineFailure } from "@waggle/client/internal/machines";
import { MachineError } from "../errors.ts";
import { type Session, withProgress } from "../session.ts";
import type { RemoteShell } from "./remote-shell.ts";
import { type NodeJsBinary, readNodeArchive } from "./node-archive.ts";
import {
  type Architecture,
  downloadNode,
  NODE_RELEASE,
  type NodeRelease,
  nodeUrl,
  sha256Of,
} from "./node-download.ts";
import type { NodeJsInstallation } from "./machine-facts.ts";
import { offerLibatomic } from "./prerequisites.ts";

const OLDEST = "26.0.0";
const CHUNK_BYTES = 2 ** 16;

/** Maps `MachineFacts.platform` to a Node.js architecture. The official binaries need glibc. */
const ARCHITECTURES: Readonly<Record<string, Architecture>> = {
  "Linux x86_64": "x64",
  "Linux aarch64": "arm64",
};

export function compareVersions(a: string, b: string): number {
  return a.localeCompare(b, "en", { numeric: true });
}

/**
 * The staging path of a new Node.js binary. `machine setup` moves it to its final path, unless it
 * refuses the machine.
 */
export function stagedNodeOf({ prefix }: Pick<RemoteShell, "prefix">): string {
  return `${prefix}/lib/waggle/bin/node.new`;
}

/**
 * The newest Node.js on the machine that can run Waggle. On a tie, the one that Waggle installed
 * wins.
 */
export function newestNode({ facts }: Pick<RemoteShell, "facts">): NodeJsInstallation | undefined {
  return facts.nodes
    .filter(({ version }) => compareVersions(version, OLDEST) >= 0)
    .sort((a, b) => compareVersions(b.version, a.version))[0];
}

/** The Node.js that Waggle has installed on the machine, unless it is older than `oldest`. */
export function ownNode(
  { facts, prefix }: Pick<RemoteShell, "facts" | "prefix">,
  oldest: string = OLDEST,
): NodeJsInstallation | undefined {
  return facts.nodes.find(
    ({ path, version }) =>
      path === `${prefix}/lib/waggle/bin/node` && compareVersions(version, oldest) >= 0,
  );
}

interface ProvisionerOptions {
  /** An archive to use in place of the download. */
  readonly nodeArchive?: string | undefined;
  /** Whether to install a library that Node.js needs. Default: ask. */
  readonly install?: boolean | undefined;
}

/** Installs Node.js on machines. Each archive is read or downloaded once. */
export class NodeJsProvisioner {
  readonly #session: Session;
  readonly #file: string | undefined;
  readonly #install: boolean | undefined;
  readonly #release: NodeRelease;
  readonly #programs = new Map<string, Promise<NodeJsBinary>>();

  constructor(
    session: Session,
    { nodeArchive, install }: ProvisionerOptions,
    release: NodeRelease = NODE_RELEASE,
  ) {
    this.#session = session;
    this.#file = nodeArchive;
    this.#install = install;
    this.#release = release;
  }

  /**
   * Resolves to the path of the Node.js binary that the machine should use.
   * @throws MachineFailure if there is none.
   */
  async provide(login: RemoteShell): Promise<string> {
    const { facts, ssh } = login;
    const architecture = ARCHITECTURES[facts.platform];
    const own = ownNode(login);
    if (this.#file !== undefined) {
      const program = await this.#programs.getOrInsertComputed(this.#file, (file) =>
        this.#read(file),
      );
      if (program.architecture !== (architecture ?? program.architecture)) {
        throw new MachineFailure(
          ssh.address,
          `it needs Node for ${architecture}, and ${this.#file} is for ${program.architecture}. It was not changed.`,
        );
      }
      return own?.version === program.version ? own.path : this.#send(login, program);
    }
    const [major] = this.#release.version.split(".");
    if (
      own?.version.startsWith(`${major}.`) &&
      compareVersions(own.version, this.#release.version) >= 0
    ) {
      return own.path;
    }
    try {
      if (architecture === undefined) {
        throw new MachineError("no-node-program", `Waggle has no Node for ${facts.platform}`);
      }
      const program = await this.#programs.getOrInsertComputed(architecture, async () =>
        readNodeArchive(await downloadNode(this.#release, architecture, this.#session)),
      );
      return await this.#send(login, program);
    } catch (error) {
      this.#session.signal.throwIfAborted();
      return this.#fallBack(login, messageOf(error).replace(`${ssh.address.url}: `, ""));
    }
  }

  async #read(file: string): Promise<NodeJsBinary> {
    try {
      const archive = await readFile(file);
      const program = await readNodeArchive(archive);
      if (compareVersions(program.version, OLDEST) < 0) {
        throw new MachineError("no-node-program", `Node ${program.version} is too old`);
      }
      const sha256 = sha256Of(archive);
      if (!Object.values(this.#release.sha256).includes(sha256)) {
        this.#session.say(
          `Waggle does not know the checksum of ${file}. Its SHA-256 is ${sha256}.`,
        );
      }
      return program;
    } catch (cause) {
      const example = nodeUrl(this.#release.version, "x64", this.#session);
      const message = `cannot use ${file} (${messageOf(cause)}). No machine was changed. --node-archive takes a .tar.gz such as ${example}`;
      throw new MachineError("no-node-program", message, { cause });
    }
  }

  async #send(login: RemoteShell, { version, packed }: NodeJsBinary): Promise<string> {
    if (login.facts.lacksLibatomic === true) {
      await offerLibatomic(login, this.#install, this.#session);
    }
    const [staged, total] = [stagedNodeOf(login), `${Math.round(packed.length / 1e6)} MB`];
    this.#session.say(`Sending Node ${version} to ${login.ssh.address.destination} (${total}).`);
    let sent = 0;
    function* chunks(): Generator<Uint8Array> {
      for (; sent < packed.length; sent += CHUNK_BYTES) {
        yield packed.subarray(sent, sent + CHUNK_BYTES);
      }
    }
    const [file, folder] = [quote(staged), quote(dirname(staged))];
    const write = `mkdir -p ${folder} && rm -f ${file} && gzip -dc >${file} && chmod 755 ${file}`;
    const fail = `rm -f ${file}; rmdir ${folder} "$(dirname ${folder})" 2>/dev/null; echo "Node ${version} cannot be used there: $said" >&2; exit 1`;
    const script = `umask 022; said=$({ ${write} && ${file} --version; } 2>&1) || { said=$(echo $said); ${fail}; }`;
    const describe = (): string =>
      `${Math.round(sent / 1e6)} of ${total} sent to ${login.ssh.address.destination}`;
    await withProgress(this.#session, describe, login.run(script, chunks()));
    return staged;
  }

  #fallBack(login: RemoteShell, reason: string): string {
    const found = newestNode(login);
    if (found !== undefined) {
      this.#session.say(
        `${reason}. The node runs on Node ${found.version}, which ${login.ssh.address.destination} has.`,
      );
      return found.path;
    }
    const [old] = login.facts.nodes;
    const has = old === undefined ? "none" : `only ${old.version} at ${old.path}`;
    const library =
      login.facts.lacksLibatomic === true
        ? " Node needs the package libatomic1, or libatomic with dnf. With root rights, --install adds it."
        : "";
    throw new MachineFailure(
      login.ssh.address,
      `swarm-node needs Node 26 or newer, and this machine has ${has}. ${reason}. The node was not changed.${library}` +
        " Get the .tar.gz for Linux from https://nodejs.org/en/download, and name it with --node-archive. Or install Node 26 there.",
    );
  }
}
