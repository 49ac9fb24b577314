import {
  chmod,
  copyFile,
  mkdir,
  readFile,
  realpath,
  stat,
  symlink,
  writeFile,
} from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { runCommand } from "./command.ts";

/** What an image holds besides busybox. */
export interface ImageContent {
  /**
   * Paths of programs of this machine. Each is in the image's `/bin`, with the libraries that it
   * loads.
   */
  readonly programs: readonly string[];
  /** Files and folders of this machine, which keep their path. */
  readonly copies: readonly string[];
  /** Folders that every user of the image may write to. */
  readonly folders: readonly string[];
}

const BUSYBOX = "/bin/busybox";

/** Writes the files of an image below `root`. */
export async function writeRootFileSystem(
  root: string,
  { programs, copies, folders }: ImageContent,
): Promise<void> {
  await Promise.all(
    ["bin", "etc", "www"].map((name) => mkdir(join(root, name), { recursive: true })),
  );
  for (const folder of ["/tmp", ...folders]) {
    await mkdir(join(root, folder), { recursive: true });
    await chmod(join(root, folder), 0o1777);
  }
  await installBusybox(root, new Set(programs.map((path) => basename(path))));
  await Promise.all(programs.map((path) => installProgram(root, path)));
  for (const path of copies) {
    await runCommand(["cp", "--recursive", "--dereference", "--parents", path, root]);
    if ((await stat(path)).isFile()) await installLibraries(root, path);
  }
  const user = (name: string, id: number): string => `${name}:x:${id}:${id}::/:/bin/sh\n`;
  await writeFile(
    join(root, "etc", "passwd"),
    user("root", 0) + user("app", 1000) + user("nobody", 65534),
  );
  await writeFile(join(root, "etc", "group"), "root:x:0:\napp:x:1000:\nnogroup:x:65534:\n");
  // Without it some versions of the C library ask the name server for `localhost`.
  await writeFile(join(root, "etc", "nsswitch.conf"), "hosts: files dns\n");
}

async function installBusybox(root: string, others: ReadonlySet<string>): Promise<void> {
  const busybox = await readFile(BUSYBOX).catch(() => undefined);
  // A dynamically linked program names its loader near its start, and an image of busybox alone has
  // none.
  if (busybox === undefined || busybox.subarray(0, 4096).includes("/ld-")) {
    throw new Error(
      `the test image needs a statically linked ${BUSYBOX}: apt-get install busybox-static`,
    );
  }
  await copyFile(BUSYBOX, join(root, "bin", "busybox"));
  const applets = (await runCommand([BUSYBOX, "--list"])).trim().split("\n");
  const links = applets.filter((name) => name !== "busybox" && !others.has(name));
  await Promise.all(links.map((name) => symlink("busybox", join(root, "bin", name))));
}

async function installProgram(root: string, path: string): Promise<void> {
  await copyFile(await realpath(path), join(root, "bin", basename(path)));
  await installLibraries(root, path);
}

async function installLibraries(root: string, path: string): Promise<void> {
  for (const library of await librariesOf(path)) {
    const target = join(root, library);
    await mkdir(dirname(target), { recursive: true });
    await copyFile(library, target);
  }
}

/** The loader and the shared libraries of a program; none if it is statically linked. */
async function librariesOf(program: string): Promise<string[]> {
  const listed = await runCommand(["ldd", program]).catch((error: unknown) => {
    // eslint-disable-next-line waggle/codes -- This is a text of ldd.
    if (String(error).includes("not a dynamic executable")) return "";
    throw error;
  });
  // Lines are `NAME => /PATH (ADDRESS)`, or `/PATH (ADDRESS)` for the loader.
  return listed.split("\n").flatMap((line) => /(?:^\s*|=> )(\/\S+) \(0x/.exec(line)?.[1] ?? []);
}
