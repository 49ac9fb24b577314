import { mapLimited, messageOf, quote } from "@waggle/client/internal";
import { MachineFailure } from "@waggle/client/internal/machines";
import { MachineError } from "../errors.ts";
import { CONCURRENT_MACHINES_MAX } from "../limits.ts";
import type { Session } from "../session.ts";
import type { SetupRequest, SetupResult, WantedAddresses } from "../setup-messages.ts";
import type { RemoteShell } from "./remote-shell.ts";
import { newestNode, NodeJsProvisioner, ownNode, stagedNodeOf } from "./nodejs-provisioner.ts";
import { seLinuxFailure } from "./selinux.ts";
import { markedValues } from "./machine-facts.ts";

/** The files of `swarm-node`. */
export interface Release {
  /**
   * The version and a digest of the files, because two builds of a checkout have the same version.
   */
  readonly name: string;
  /**
   * The input of {@link UNPACK}: a JSON list of paths and their contents in Base64, compressed with
   * gzip.
   */
  readonly archive: Uint8Array;
}

/** The software to install on machines. */
export interface InstallOptions {
  readonly release: Release;
  /** A Node.js archive to use instead of the download. */
  readonly nodeArchive?: string | undefined;
  /** Whether to install missing programs and libraries. Default: ask. */
  readonly install?: boolean | undefined;
  /** Uses the machine's Node.js if it has one, instead of updating it. */
  readonly keepsNodeJs?: boolean | undefined;
}

/**
 * A program for `node -e` that writes an archive into the folder that its argument names, so that a
 * machine needs no other tool. The folder gets its name when it is complete and on disk.
 */
export const UNPACK: string = [
  'const fs = require("fs"), path = require("path"), folder = process.argv[1], partial = folder + "." + process.pid;',
  "const sync = (name) => { const fd = fs.openSync(name); fs.fsyncSync(fd); fs.closeSync(fd); };",
  'require("stream/consumers").buffer(process.stdin).then((archive) => {',
  "if (fs.existsSync(folder)) return;",
  "process.umask(0o022);",
  'for (const [name, content] of JSON.parse(require("zlib").gunzipSync(archive))) {',
  "const file = path.join(partial, name);",
  "fs.mkdirSync(path.dirname(file), { recursive: true });",
  'fs.writeFileSync(file, content, "base64"); }',
  'for (const name of [...fs.readdirSync(partial, { recursive: true }), "."]) sync(path.join(partial, name));',
  "fs.renameSync(partial, folder); sync(path.dirname(folder));",
  "}).catch((error) => {",
  'console.error("cannot write " + folder + " (" + error.message + "). The node was not changed.");',
  "process.exitCode = 1; fs.rmSync(partial, { recursive: true, force: true }); });",
].join(" ");

/** Machines from before 0.30.0 have Node.js 24, and need no newer one just to be removed. */
const OLDEST_FOR_UNINSTALL = "24.0.0";

type Request = Omit<SetupRequest, "user" | "node">;

/** Copies Node.js and the release to machines, and lets the release set itself up there. */
export class Installer {
  readonly #session: Session;
  readonly #release: Release;
  readonly #nodes: NodeJsProvisioner;
  readonly #wanted: WantedAddresses;
  readonly #keepsNodeJs: boolean;
  /** The Node.js path that each machine was given. Its facts were gathered before that. */
  readonly #provided = new WeakMap<RemoteShell, string>();

  constructor(
    session: Session,
    {
      release,
      nodeArchive,
      install,
      keepsNodeJs = false,
      advertiseAddr,
      listenAddr,
    }: InstallOptions & WantedAddresses,
  ) {
    this.#session = session;
    this.#release = release;
    this.#keepsNodeJs = keepsNodeJs;
    this.#wanted = { advertiseAddr, listenAddr };
    this.#nodes = new NodeJsProvisioner(session, { nodeArchive, install });
  }

  /**
   * Gives each machine the Node.js that {@link install} will use, and checks that it runs there.
   * The nodes keep their own until then. Disposing of the result deletes the unused copies.
   *
   * @throws MachineError `unmet-prerequisite`, with the problems of all machines.
   */
  async stageNodeJs(logins: readonly RemoteShell[]): Promise<AsyncDisposable> {
    await using staged = new AsyncDisposableStack();
    staged.defer(async () => {
      await mapLimited(logins, CONCURRENT_MACHINES_MAX, (login) => this.#discardStaged(login));
    });
    const findProblems = (login: RemoteShell): Promise<string | never[]> =>
      this.#provide(login)
        .then((node) => this.#runScript(login, node, ["0"]))
        .then(() => [], messageOf);
    // A machine that lacks a library may prompt the user, and no other may print meanwhile.
    const prompting = logins.filter(({ facts }) => facts.lacksLibatomic === true);
    const others = logins.filter((login) => !prompting.includes(login));
    const problems = [
      ...(await mapLimited(prompting, 1, findProblems)),
      ...(await mapLimited(others, CONCURRENT_MACHINES_MAX, findProblems)),
    ];
    this.#session.signal.throwIfAborted();
    const lines = [...new Set(problems.flat())];
    if (lines.length === 0) return staged.move();
    throw new MachineError(
      "unmet-prerequisite",
      `not all machines can run this release, so no node was changed.\n  ${lines.join("\n  ")}`,
    );
  }

  /**
   * Installs the release on a machine.
   *
   * @param prepare - Runs once the machine is known to have Node.js.
   */
  async install(
    login: RemoteShell,
    prepare: () => Request | Promise<Request>,
  ): Promise<SetupResult> {
    const { ssh, facts, prefix } = login;
    const node = await this.#provide(login);
    try {
      const request: SetupRequest = {
        ...(await prepare()),
        user: facts.user,
        node,
        wanted: this.#wanted,
      };
      const { holdChange } = request;
      const name = holdChange?.type === "rollback" ? holdChange.hold.release : this.#release.name;
      this.#session.say(
        `Installing swarm-node ${name} on ${ssh.address.destination}, in ${prefix}.`,
      );
      const result = (await this.#call(login, node, "setup", request)) as SetupResult;
      this.#provided.set(login, result.node);
      if (login.isRoot && !facts.groups.includes(result.gid ?? 0)) await ssh.logOut();
      return result;
    } catch (error) {
      await this.#discardStaged(login);
      throw error;
    }
  }

  /** Removes the node and all its files. Resolves to messages for the user. */
  async uninstall(login: RemoteShell): Promise<readonly string[]> {
    this.#session.say(`Uninstalling Waggle on ${login.ssh.address.destination}.`);
    const found = newestNode(login) ?? ownNode(login, OLDEST_FOR_UNINSTALL);
    const node = found?.path ?? (await this.#nodes.provide(login));
    return (await this.#call(login, node, "uninstall", {})) as string[];
  }

  async #provide(login: RemoteShell): Promise<string> {
    const kept = this.#keepsNodeJs ? (ownNode(login) ?? newestNode(login))?.path : undefined;
    const node = this.#provided.get(login) ?? kept ?? (await this.#nodes.provide(login));
    this.#provided.set(login, node);
    return node;
  }

  async #discardStaged(login: RemoteShell): Promise<void> {
    if (this.#provided.get(login) !== stagedNodeOf(login)) return;
    this.#provided.delete(login);
    await login.run(`rm -f ${quote(stagedNodeOf(login))}`).catch(() => undefined);
  }

  /** Runs `node -e` on the machine. If SELinux is why that fails, the error says so. */
  async #runScript(
    login: RemoteShell,
    node: string,
    args: readonly string[],
    input: readonly Uint8Array[] = [],
  ): Promise<void> {
    await login.run(commandLine([node, "-e", ...args]), input).catch(async (error: unknown) => {
      throw (await seLinuxFailure(login)) ?? error;
    });
  }

  /** Runs a hidden command of this release on the machine. */
  async #call(
    login: RemoteShell,
    node: string,
    command: string,
    request: object,
  ): Promise<unknown> {
    const folder = `${login.prefix}/lib/waggle/releases/${this.#release.name}`;
    await this.#runScript(login, node, [UNPACK, folder], [this.#release.archive]);
    const line = commandLine([node, `${folder}/bundle/main.js`, "machine", command]);
    const output = await login.run(line, [JSON.stringify(request)]);
    const [result] = markedValues(output, "result");
    if (result !== undefined) return JSON.parse(result);
    throw new MachineFailure(
      login.ssh.address,
      `\`machine ${command}\` printed no result. Try again.`,
    );
  }
}

function commandLine(words: readonly string[]): string {
  return `exec ${words.map(quote).join(" ")}`;
}
