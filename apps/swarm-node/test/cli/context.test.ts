import { syncBuiltinESMExports } from "node:module";
import { afterEach, describe, expect, it, vi } from "vitest";
import { dataDirectory, socketPath } from "../../src/cli/context.ts";
import type { CliIo } from "../../src/io/cli-io.ts";
import os, { userInfo } from "node:os";

const ioWith = (env: CliIo["env"]): CliIo => ({
  out: () => undefined,
  err: () => undefined,
  env,
  signal: new AbortController().signal,
});

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

describe("the data directory and the socket", () => {
  it("come from options first, then from the environment", () => {
    const io = ioWith({ WAGGLE_DATA_DIR: "/env", WAGGLE_SOCKET: "/env.sock" });
    expect(dataDirectory({ dataDir: "/option" }, io)).toBe("/option");
    expect(socketPath({ socket: "/option.sock" }, io)).toBe("/option.sock");
    expect(dataDirectory({}, io)).toBe("/env");
    expect(socketPath({}, io)).toBe("/env.sock");
  });

  it("the socket is in the data directory by default", () => {
    expect(socketPath({ dataDir: "/d" }, ioWith({}))).toBe("/d/docker.sock");
    expect(socketPath({}, ioWith({ WAGGLE_DATA_DIR: "/e" }))).toBe("/e/docker.sock");
  });

  it("the socket may be written as for docker, and is not empty", () => {
    expect(socketPath({ socket: "unix:///s" }, ioWith({}))).toBe("/s");
    expect(socketPath({ dataDir: "/d" }, ioWith({ WAGGLE_SOCKET: "" }))).toBe("/d/docker.sock");
    expect(() => socketPath({ socket: "" }, ioWith({}))).toThrow("--socket is empty");
  });

  it("an empty variable does not mean the working directory", () => {
    expect(() => dataDirectory({ dataDir: "" }, ioWith({}))).toThrow("--data-dir is empty");
  });

  it("the default is a system directory for root, and one in the home directory for others", () => {
    const expected = userInfo().uid === 0 ? "/var/lib/waggle" : "/home/x/data/waggle";
    const io = ioWith({ WAGGLE_DATA_DIR: "", XDG_DATA_HOME: "/home/x/data" });
    expect(dataDirectory({}, io)).toBe(expected);
  });

  it("a user without an entry in /etc/passwd needs HOME or --data-dir", () => {
    vi.spyOn(process, "getuid").mockReturnValue(12_345);
    vi.spyOn(os, "userInfo").mockImplementation(() => {
      throw new Error("uv_os_get_passwd returned ENOENT");
    });
    syncBuiltinESMExports();
    expect(dataDirectory({}, ioWith({ HOME: "/h" }))).toBe("/h/.local/share/waggle");
    expect(dataDirectory({ dataDir: "/d" }, ioWith({}))).toBe("/d");
    expect(() => dataDirectory({}, ioWith({ HOME: "" }))).toThrow(/set HOME, or use --data-dir/);
  });
});
