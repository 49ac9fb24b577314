// A machine for tests: its `ssh` runs each command here, with a home directory of its own.
import { writeFileSync } from "node:fs";
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { readSshAddress } from "@waggle/client/internal";
import { Ssh } from "@waggle/client/internal/machines";
import { pack } from "tar-stream";
import { onTestFinished } from "vitest";
import { RemoteShell } from "../src/install/remote-shell.ts";
import { type MachineFacts, gatherFacts } from "../src/install/machine-facts.ts";
import type { Session } from "../src/session.ts";

/** Its login shell prints without a line end, before and after the command. */
const SSH = `#!/bin/sh
[ "$1" = -G ] && exit
for command; do :; done
printf 'user=nobody waggle:user nobody'; sh -c "$command"; code=$?; printf 'bye'; exit $code
`;

export async function folderWith(files: Readonly<Record<string, string>> = {}): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "waggle-machines-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  }
  return folder;
}

/**
 * `files` in `bin/` take the place of the system's programs. The download leads to a closed port,
 * unless `env` changes that.
 */
export async function createMachine(
  files: Readonly<Record<string, string>> = {},
  { env: more, ...questions }: Partial<Session> = {},
) {
  const home = await folderWith({ "bin/ssh": SSH, "bin/sudo": "#!/bin/sh\nexit 1\n", ...files });
  const env = {
    HOME: home,
    PATH: `${home}/bin:${process.env["PATH"]}`,
    SHELL: "/bin/false",
    NODEJS_ORG_MIRROR: "http://127.0.0.1:1",
    ...more,
  };
  const said: string[] = [];
  const { signal } = new AbortController();
  const session: Session = {
    context: "test",
    env,
    signal,
    say: (line) => said.push(line),
    ...questions,
  };
  const ssh = new Ssh(readSshAddress("ann@box"), env);
  const survey = () => gatherFacts(ssh, signal);
  const blank = {
    user: "ann",
    home,
    groups: [],
    installed: undefined,
    address: "",
    interfaces: [],
  };
  /** As a user without sudo, on a machine without programs. */
  const logIn = (found: Partial<MachineFacts> = {}) =>
    RemoteShell.open(
      ssh,
      { ...blank, rights: "none", platform: "Linux x86_64", nodes: [], programs: [], ...found },
      session,
    );
  return { home, said, session, survey, logIn };
}

/** An archive as the Node project makes it. Its program only prints the version. */
export async function nodeArchive(
  version: string,
  architecture = "x64",
  script = `echo v${version}`,
) {
  const archive = pack();
  const folder = `node-v${version}-linux-${architecture}`;
  archive.entry({ name: `${folder}/README.md` }, "text");
  archive.entry({ name: `${folder}/bin/node` }, `#!/bin/sh\n${script}\n`);
  archive.finalize();
  return gzipSync(await buffer(archive as AsyncIterable<Uint8Array>));
}
