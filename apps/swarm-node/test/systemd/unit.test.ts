import { describe, expect, it } from "vitest";
import { createProgram } from "../../src/cli/program.ts";
import {
  hasUsualSocket,
  renderUnit,
  withFlag,
  withOption,
  withOptionsOf,
} from "../../src/systemd/unit.ts";

const startLine = (unit: string): string | undefined =>
  /^ExecStart=\/usr\/bin\/env (.*)$/m.exec(unit)?.[1];

describe("the unit of a node", () => {
  it("gains and loses a flag, and keeps its other options", () => {
    const unit = renderUnit({
      command: ["/node", "run", "--data-dir=/a  b"],
      target: "default.target",
    });
    const held = withFlag(unit, "--hold-upgrade", true);
    expect(startLine(held)).toBe('/node run "--data-dir=/a  b" --hold-upgrade');
    expect(withFlag(held, "--hold-upgrade", true)).toBe(held);
    expect(withFlag(held, "--hold-upgrade", false)).toBe(unit);
  });

  it("quotes arguments for systemd where necessary", () => {
    const command = [
      "/usr/bin/node",
      "/my apps/main.js",
      "run",
      "--data-dir=/50% of $HOME",
      'a"b\\c',
    ];
    expect(startLine(renderUnit({ command, target: "multi-user.target" }))).toBe(
      String.raw`/usr/bin/node "/my apps/main.js" run "--data-dir=/50%% of $$HOME" "a\"b\\c"`,
    );
  });

  it("starts a Node directly whose path env would take for a variable", () => {
    expect(renderUnit({ command: ["/a=b/node"], target: "multi-user.target" })).toContain(
      "ExecStart=/a=b/node\n",
    );
  });

  it("escapes control characters, and refuses the line end of a Windows file", () => {
    const render = (argument: string) =>
      renderUnit({ command: ["/node", argument], target: "multi-user.target" });
    expect(startLine(render("a\n\t\u001b"))).toBe(String.raw`/node "a\n\t\u001b"`);
    expect(() => render("--label=disk=ssd\r")).toThrow("contains a carriage return");
  });

  it("is printed with the options of `run`, and with absolute paths", async () => {
    let printed = "";
    const program = createProgram({
      out: (text) => (printed += text),
      err: () => undefined,
      env: { WAGGLE_SOCKET: "api.sock" },
      signal: new AbortController().signal,
    });
    const options = ["--data-dir", "data", "--engine", "engine.sock", "--stop-tasks"];
    options.push("--http-port", "8080", "--https-port", "0");
    await program.parseAsync(["systemd", "install", "--print", ...options], { from: "user" });
    const here = process.cwd();
    expect(startLine(printed)).toMatch(
      new RegExp(
        `^${process.execPath} .* run --data-dir=${here}/data --socket=${here}/api.sock` +
          ` --http-port=8080 --https-port=0 --engine=${here}/engine.sock --stop-tasks$`,
      ),
    );
  });
});

it("a unit for another release keeps the options of the installed one", () => {
  const unitOf = (main: string, ...options: string[]): string =>
    renderUnit({ command: ["/node", main, "run", ...options], target: "multi-user.target" });
  const options = ["--data-dir=/d", "--label=price=$&"];
  const fresh = unitOf("/new.js", "--data-dir=/d");
  expect(withOptionsOf(unitOf("/old.js", ...options), fresh)).toBe(unitOf("/new.js", ...options));
  expect(withOptionsOf(undefined, fresh)).toBe(fresh);
  expect(hasUsualSocket(fresh, "/d")).toBe(true);
  expect(hasUsualSocket(unitOf("/old.js", "--data-dir=/d2"), "/d")).toBe(false);
});

it("a new address replaces the former one, and other options stay", () => {
  const unitOf = (...options: string[]) =>
    renderUnit({ command: ["/node", "run", ...options], target: "multi-user.target" });
  const before = unitOf("--advertise-addr=[fd00::1]:2377", "--label=a=$&");
  expect(withOption(before, "--advertise-addr=eth1")).toBe(
    unitOf("--label=a=$&", "--advertise-addr=eth1"),
  );
});
