import { type ChildProcessWithoutNullStreams, execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { isatty } from "node:tty";
import { promisify } from "node:util";
import { messageOf } from "../errors.ts";
import { codeOf, type Environment, onAbort, quote } from "../helpers.ts";
import { UPGRADE_STEP } from "../oldest-release.ts";
import { type SshAddress, sshTarget } from "./addresses.ts";
import { type SshProcess, SshTunnel } from "./ssh-tunnel.ts";
import { configurationFolder } from "./store.ts";
import { type FailureKind, type Machine, MachineFailure, type Tunnel } from "./tunnel.ts";
import * as limits from "./limits.ts";

/**
 * Time for a command on another machine, such as the start of its node. Progress of an upload
 * restarts it.
 */
const SSH_COMMAND_TIMEOUT_MS = 600_000;

/**
 * Matches a usable ssh ControlPath. macOS limits socket paths to 103 bytes, and ssh adds a
 * temporary suffix of 17 characters. `%` and spaces have a special meaning to ssh.
 */
const USABLE_CONTROL_PATH = /^\/[\w./+@-]{1,85}$/;

/**
 * How long to wait for the rest of ssh's error output. A jump host's ssh can keep the pipes open
 * after the command has exited.
 */
const LAST_MESSAGES_MS = 200;

/**
 * The running ssh processes, which would outlive a command that exits abruptly, as in
 * `swarm-node events | head`.
 */
const running = new Set<ChildProcessWithoutNullStreams>();
const killRunning = (): void => running.forEach((child) => child.kill());

/**
 * When ssh may ask for a password, or about an unknown host key. Without a terminal it never does.
 */
export type PromptPolicy = "now" | "as-last-resort" | "never";

interface RunOptions {
  readonly input?: Iterable<string | Uint8Array> | undefined;
  readonly signal: AbortSignal;
  /** Gets all output so far. */
  readonly onOutput?: ((output: string) => void) | undefined;
}

/** The system's `ssh` for one machine. */
export class Ssh implements Machine {
  readonly address: SshAddress;
  questions: PromptPolicy;
  readonly #env: Environment;
  #settings: Promise<string> | undefined;
  #defaults: Promise<string[]> | undefined;

  constructor(
    address: SshAddress,
    env: Environment,
    promptPolicy: PromptPolicy = "as-last-resort",
  ) {
    this.address = address;
    this.questions = isatty(0) ? promptPolicy : "never";
    this.#env = env;
  }

  async open(signal: AbortSignal): Promise<Tunnel> {
    const script = `${withSwarmNode(this.address)} exec swarm-node dial-stdio`;
    return new SshTunnel(this, await this.start(script)).untilReady(signal);
  }

  /** Resolves to the options that each ssh gets. */
  prepare(): Promise<string[]> {
    return (this.#defaults ??= this.#findDefaults());
  }

  allowQuestions(): boolean {
    if (this.questions !== "as-last-resort") return false;
    this.questions = "now";
    return true;
  }

  /**
   * Starts a script for `sh` on the machine. Scripts are one line, because the user's shell may be
   * csh.
   */
  start(script: string): Promise<SshProcess> {
    // `echo` terminates any partial line that the login shell has printed. `exec` replaces that
    // shell, so that it prints nothing at logout.
    const command = `exec sh -c ${quote(`echo >&2; ${script}`)}`;
    return this.startWith(["-o", "ClearAllForwardings=yes"], [command]);
  }

  /** Starts ssh with these options before the machine, and this command after it. */
  async startWith(options: readonly string[], command: readonly string[]): Promise<SshProcess> {
    const all = [
      ...["-T", "-o", "RemoteCommand=none"],
      ...(this.questions === "now" ? [] : ["-o", "BatchMode=yes"]),
      ...options,
      ...(await this.prepare()),
      ...sshTarget(this.address),
      ...command,
    ];
    const child = spawn("ssh", all, { env: this.#env });
    child.stdin.on("error", () => undefined);
    if (!process.listeners("exit").includes(killRunning)) process.on("exit", killRunning);
    running.add(child.on("exit", () => running.delete(child)));
    return { child, ended: this.#awaitEnd(child) };
  }

  /** Runs a script to its end. A failure of the script or the connection is part of the result. */
  async run(
    script: string,
    { input = [], signal, onOutput }: RunOptions,
  ): Promise<{ readonly output: string; readonly failure: MachineFailure | undefined }> {
    const { child, ended } = await this.start(script);
    const stop = (): void => {
      child.kill();
      child.stdout.destroy();
    };
    const timer = setTimeout(stop, SSH_COMMAND_TIMEOUT_MS);
    const stopListening = onAbort(signal, stop);
    try {
      // Ignore write errors. If the script does not read all its input, its exit code explains why.
      pipeline(input, child.stdin).catch(() => undefined);
      child.stdin.on("drain", () => timer.refresh());
      let output = "";
      for await (const more of child.stdout.setEncoding("utf8") as AsyncIterable<string>) {
        output += more;
        onOutput?.(output);
      }
      return { output, failure: await ended };
    } catch {
      const reason = signal.aborted ? "interrupted" : "the command there did not end in time";
      const failure = new MachineFailure(this.address, `${reason}. It is safe to try again.`);
      return { output: "", failure };
    } finally {
      clearTimeout(timer);
      stopListening();
    }
  }

  /** The name or address that ssh connects to, after the aliases of the user's configuration. */
  async hostName(): Promise<string | undefined> {
    return /^hostname (\S+)$/m.exec(await this.#readSettings())?.[1];
  }

  /** Lets the next command log in again, so that it has the user's new groups. */
  async logOut(): Promise<void> {
    const { ended } = await this.startWith(["-O", "stop"], []);
    await ended;
  }

  async #awaitEnd(child: ChildProcessWithoutNullStreams): Promise<MachineFailure | undefined> {
    let stderrText = "";
    child.stderr.setEncoding("utf8").on("data", (more: string) => {
      stderrText = (stderrText + more).slice(-limits.SSH_MESSAGE_CHARS_MAX);
    });
    const stderrClosed = new Promise((resolve) => child.stderr.on("close", resolve));
    try {
      const [code] = (await once(child, "exit")) as [number | null];
      if (code !== 0) {
        await Promise.race([stderrClosed, sleep(LAST_MESSAGES_MS, 0, { ref: !child.killed })]);
      }
      child.stderr.destroy();
      return code === 0 ? undefined : explainExit(this.address, code, stderrText);
    } catch (error) {
      const isMissing = codeOf(error) === "ENOENT";
      const reason = isMissing ? "this machine has no `ssh`. Install OpenSSH." : messageOf(error);
      return new MachineFailure(this.address, reason);
    }
  }

  /**
   * The user's configuration for this machine. If it cannot be read, the connection fails too, and
   * says why.
   */
  #readSettings(): Promise<string> {
    this.#settings ??= promisify(execFile)("ssh", ["-G", ...sshTarget(this.address)], {
      env: this.#env,
      timeout: limits.SSH_TIMEOUT_MS,
    }).then(
      ({ stdout }) => stdout,
      () => "",
    );
    return this.#settings;
  }

  /** Returns ssh options that the user has not configured: timeouts and connection sharing. */
  async #findDefaults(): Promise<string[]> {
    const settings = await this.#readSettings();
    const options = [];
    if (/^connecttimeout none$/m.test(settings)) options.push("ConnectTimeout=10");
    if (/^serveraliveinterval 0$/m.test(settings)) options.push("ServerAliveInterval=10");
    const path = /^controlpath /m.test(settings) ? undefined : await this.#controlPath(settings);
    if (path !== undefined) {
      const persist = `ControlPersist=${limits.SSH_PERSIST_SECONDS}`;
      options.push("ControlMaster=auto", `ControlPath=${path}`, persist);
    }
    return options.flatMap((option) => ["-o", option]);
  }

  /**
   * Returns the control socket path, or `undefined` if there is no usable one. Only commands with
   * the same settings share a connection.
   */
  async #controlPath(settings: string): Promise<string | undefined> {
    const runtime = this.#env["XDG_RUNTIME_DIR"];
    const folder = runtime ? join(runtime, "waggle") : configurationFolder(this.#env);
    if (folder === undefined || settings === "") return undefined;
    const name = createHash("sha256").update(settings).digest("hex").slice(0, 12);
    const path = join(folder, `ssh-${name}`);
    if (!USABLE_CONTROL_PATH.test(path)) return undefined;
    return mkdir(folder, { recursive: true, mode: 0o700 }).then(
      () => path,
      () => undefined,
    );
  }
}

/**
 * The start of a script that runs `swarm-node`. The PATH of ssh's commands often lacks the folders
 * that it is installed in.
 */
export function withSwarmNode({ socket }: SshAddress): string {
  const named = socket === undefined ? "" : ` WAGGLE_SOCKET=${quote(socket)}`;
  return `export PATH="$HOME/.local/bin:$PATH:/usr/local/bin"${named};`;
}

/** Exit codes of ssh for its own errors, and of a shell for an unknown program. */
const [SSH_FAILED, NOT_FOUND] = [255, 127];

/** Explains why ssh ended, from its exit code and its messages. */
export function explainExit(
  address: SshAddress,
  code: number | null,
  stderrText: string,
): MachineFailure {
  const login = `${address.port === undefined ? "" : `-p ${address.port} `}${address.destination}`;
  const add = `\`swarm-node machine add ${address.url.slice("ssh://".length)}\``;
  const last = oneLine(stderrText.trim().split("\n").at(-1) ?? "") || `exit code ${code}`;
  const failure = (reason: string, kind?: FailureKind): MachineFailure =>
    new MachineFailure(address, reason, kind);
  if (code === SSH_FAILED) {
    if (stderrText.includes("IDENTIFICATION HAS CHANGED")) {
      return failure(
        `its host key has changed. Find out why; \`ssh ${login}\` shows the new key and how to remove the old one.`,
      );
    }
    if (stderrText.includes("Host key verification failed")) {
      return failure(
        `its host key is unknown. Run \`ssh ${login}\` once and compare the key, or add it to ~/.ssh/known_hosts.`,
        "login",
      );
    }
    if (/Permission denied \(|Too many authentication failures/.test(stderrText)) {
      return failure(
        `it refused your key. Check the user's name, and load the key with \`ssh-add\` or install it with \`ssh-copy-id ${login}\`.`,
        "login",
      );
    }
    return failure(`ssh failed (${last}). Check that \`ssh ${login}\` works.`, "connection");
  }
  const [, error, socket] = /^dial-stdio: failed (\S+) (.*)/m.exec(stderrText) ?? [];
  if (error === "EACCES") {
    return failure(
      `this user may not open the node's socket ${socket}. As root there, add the user to the socket's group. If the user may use sudo, ${add} does that.`,
    );
  }
  if (error !== undefined) {
    return failure(`no node runs there (${error} at ${socket}). ${add} starts it.`);
  }
  if (code === NOT_FOUND && last.includes("swarm-node") && !last.includes("exec: /")) {
    return failure(`swarm-node is not installed there. ${add} installs it.`, "not-installed");
  }
  if (stderrText.includes("unknown command 'dial-stdio'")) {
    return failure(`its swarm-node is too old for contexts. ${UPGRADE_STEP}`);
  }
  // An error of the program can have several lines.
  const [, own = last] = /^swarm-node: (.*)/ms.exec(stderrText) ?? [];
  return failure(oneLine(own));
}

/** Sanitizes remote text, so that it cannot add lines or control the terminal. */
function oneLine(text: string): string {
  return text.replaceAll(/\p{Cc}+/gu, " ").trim();
}
