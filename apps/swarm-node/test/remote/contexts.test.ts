import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isRoot } from "@waggle/node/internal";
import { beforeEach, describe, expect, it } from "vitest";
import { readSshAddress, readTlsAddress } from "@waggle/client/internal";
import { Ssh } from "@waggle/client/internal/machines";
import {
  DEFAULT_USER_PORT,
  sharedSocketOf,
  SYSTEM_DATA_DIRECTORY,
} from "@waggle/node/internal/host";
import { selectContext, socketPath } from "../../src/cli/context.ts";
import { createProgram } from "../../src/cli/program.ts";
import type { CliIo } from "../../src/io/cli-io.ts";
import { usualSockets } from "../../src/remote/dial-stdio.ts";

let home: string;
let printed: string;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), "waggle-contexts-"));
  return () => rm(home, { recursive: true });
});

function ioWith(env: CliIo["env"] = {}): CliIo {
  const print = (text: string): void => void (printed += text);
  const { signal } = new AbortController();
  return { out: print, err: print, env: { HOME: home, PATH: `${home}/bin`, ...env }, signal };
}

async function cli(line: string): Promise<string> {
  printed = "";
  await createProgram(ioWith()).parseAsync(line.split(" "), { from: "user" });
  return printed;
}

/**
 * Puts a script in the place of `ssh`. It records its arguments, and prints `settings` for `-G`.
 */
async function standIn(script: string, settings = "connecttimeout none"): Promise<void> {
  await mkdir(join(home, "bin"));
  const whole = `#!/bin/sh\n[ "$1" = -G ] && echo '${settings}' && exit\necho "$@" >"$HOME/arguments"\n${script}\n`;
  await writeFile(join(home, "bin", "ssh"), whole, { mode: 0o755 });
}

describe("contexts", () => {
  it("are added, used at once, listed and removed", async () => {
    expect(await cli("context add test ssh://t")).toContain("Commands now go to the context test.");
    await cli("context add production ssh://deploy@a deploy@b:2222");
    await cli("context add production ssh://deploy@a ssh://c");
    await cli("context rm production ssh://c");
    expect(await cli("context ls")).toMatch(
      /^production \* +ssh:\/\/deploy@a ssh:\/\/deploy@b:2222$/m,
    );
    await cli("context use test");
    expect(await cli("context rm test")).toContain("Commands now go to the node of this machine.");
    await expect(cli("context use test")).rejects.toThrow("There are: local, production.");
  });

  it.each([
    [{}, {}, "current"],
    [{}, { WAGGLE_CONTEXT: "other" }, "other"],
    [{}, { WAGGLE_CONTEXT: "other", WAGGLE_SOCKET: "/s" }, undefined],
    [{ context: "other" }, { WAGGLE_DATA_DIR: "/d" }, "other"],
    [{ context: "ssh://x" }, {}, "ssh://x"],
    [{ context: "local" }, { WAGGLE_CONTEXT: "other" }, undefined],
    [{ context: "other", socket: "/s" }, {}, undefined],
    [{ dataDir: "/d" }, {}, undefined],
  ])("with %j and %j, the context is %s", async (options, env, name) => {
    await cli("context add other ssh://o");
    await cli("context add current ssh://c");
    expect(selectContext(options, ioWith(env))?.name).toBe(name);
  });

  it.each([
    ["{", "JSON"],
    ["null", 'it needs "current" and "contexts"'],
    ['{ "current": "a" }', 'it needs "current" and "contexts"'],
    ['{ "current": "a", "contexts": { "a": "ssh://a" } }', "a needs a list of machines"],
    ['{ "current": "a", "contexts": { "a": [null] } }', "a needs a list of machines"],
    ['{ "current": "local", "contexts": { "local": ["ssh://a"] } }', 'other than "local"'],
  ])("do not fall back to this machine if their file is %s", async (content, reason) => {
    await cli("context add a ssh://a");
    await writeFile(join(home, ".config/waggle/contexts.json"), content);
    await expect(cli("context ls")).rejects.toThrow(
      new RegExp(`json .*${reason}.* Repair or delete`),
    );
    await expect(cli("node ls")).rejects.toThrow("Repair or delete");
  });

  it("let no command act silently on an unexpected machine", async () => {
    await cli("context add one ssh://a");
    await expect(cli("--context one run")).rejects.toThrow("acts only on this machine");
    await expect(cli("leave --force")).rejects.toThrow("Name the node with --context: ssh://a");
    expect(await cli("systemd install --print")).toContain("other commands go to the context one");
    await cli("context add two ssh://a ssh://b");
    await expect(cli("init --context two")).rejects.toThrow("ssh://a, ssh://b, or local");
  });

  it("let any of their managers check a backup, but not restore it", async () => {
    await cli("context add two ssh://a ssh://b");
    const restore = `restore ${home}/missing --key-file ${home}/missing`;
    await expect(cli(restore)).rejects.toThrow("`restore` changes one node");
    await standIn("echo 'dial-stdio: state active/manager' >&2; read -r request");
    await expect(cli(`${restore} --dry-run`)).rejects.toThrow(`${home}/missing`);
  });
});

describe("ssh", () => {
  it.each([
    [255, "a@b: Permission denied (publickey).", "ssh-copy-id -p 2 a@b"],
    [255, "Host key verification failed.", "its host key is unknown"],
    [255, "HOST IDENTIFICATION HAS CHANGED! Host key verification failed.", "key has changed"],
    [255, "ssh: Could not resolve hostname b", "Could not resolve hostname b"],
    [127, "sh: 1: exec: swarm-node: not found", "`swarm-node machine add a@b:2` installs it"],
    [2, "error: unknown command 'dial-stdio'", "too old"],
    [3, "dial-stdio: failed EACCES /s", "may not open the node's socket /s"],
    [3, "dial-stdio: failed ENOENT /s", "no node runs there"],
    [1, "a greeting\nswarm-node: no port\nTry another.", "a@b:2: no port Try another."],
  ])("that ends with %i and %j is explained", async (code, said, advice) => {
    await standIn(`echo "${said}" >&2; exit ${code}`);
    await expect(cli("info --context ssh://a@b:2")).rejects.toMatchObject({
      code: "unreachable",
      message: expect.stringContaining(advice) as unknown,
    });
  });

  it.each([
    ["a title without a line end", String.raw`\033]0;server\007`],
    ["lines like those of JSON", String.raw`[\nWelcome\n]\n`],
  ])("carries the findings of `doctor` between %s", async (_what, noise) => {
    const shell = `printf '${noise}'; PATH="$PATH:${process.env["PATH"]}" /bin/sh -c "$last"; printf '${noise}'`;
    await standIn(`for last; do :; done; ${shell}`);
    const findings = [{ check: "node", subject: "node", level: "ok", message: "runs" }];
    const doctor = `#!/bin/sh\necho '${JSON.stringify(findings, undefined, 2)}'\n`;
    await writeFile(join(home, "bin", "swarm-node"), doctor, { mode: 0o755 });
    expect(await cli("--context ssh://a/node.sock doctor")).toBe("ok       a node: runs\n");
  });

  it.each(["info --context ssh://a", "machine add a"])("must be installed for `%s`", (line) =>
    expect(cli(line)).rejects.toThrow("Install OpenSSH"),
  );

  it("is ended by a Ctrl-C that comes before it has started", async () => {
    await standIn("exit");
    const interrupted = new AbortController();
    const ssh = new Ssh(readSshAddress("a"), ioWith().env);
    const ran = ssh.run("true", { signal: interrupted.signal });
    interrupted.abort();
    expect((await ran).failure?.message).toContain("interrupted");
  });

  it.each([
    ["controlmaster false", true],
    ["controlpath /own", false],
  ])("with the setting `%s`, gets a shared connection: %s", async (setting, isShared) => {
    await standIn("exit 255", setting);
    await cli("info --context ssh://a").catch(() => undefined);
    const given = await readFile(join(home, "arguments"), "utf8");
    expect(given.includes("ControlMaster=auto")).toBe(isShared);
  });

  it("tells `machine add` of a machine whose Node is too old", async () => {
    await standIn("echo 'waggle:node v18.19.0 /usr/bin/node'");
    await expect(cli("machine add a@b")).rejects.toThrow(/only 18.19.0 at \/usr.*nodejs.org/);
  });
});

it("a context uses the node's default port for users", () => {
  expect(readTlsAddress("host").port).toBe(DEFAULT_USER_PORT);
});

it("dial-stdio looks where nodes have their sockets", () => {
  const io = ioWith({ XDG_DATA_HOME: isRoot() ? undefined : "/data" });
  expect(usualSockets(io.env)).toEqual([socketPath({}, io), sharedSocketOf(SYSTEM_DATA_DIRECTORY)]);
});
