import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Finding, isMissingProgram } from "@waggle/node/internal";
import { OVERLAY_MARKER_FILE, runProgram } from "@waggle/node/internal/maintenance";
import { messageOf } from "../../errors.ts";
import { reportOn } from "./report.ts";

/** Checks the WireGuard of a node whose swarm encrypts. One without overlay networks needs none. */
export async function checkWireGuard(dataDirectory: string): Promise<Finding[]> {
  if (!existsSync(join(dataDirectory, OVERLAY_MARKER_FILE))) return [];
  const { ok, warning, fault } = reportOn("encryption");
  try {
    await runProgram("wg", ["--version"]);
  } catch (error) {
    const message = "the swarm encrypts its networks, and the program wg is missing";
    return [
      isMissingProgram(error)
        ? fault(message, "apt-get install wireguard-tools && systemctl restart swarm-node")
        : warning(`the version of wg could not be read (${messageOf(error)})`),
    ];
  }
  // The device of wireguard-go is a TUN device. Another check reports a missing `ip`.
  const devices = await runProgram("ip", ["-brief", "link", "show", "type", "tun"]).catch(() => "");
  if (!/^wgle-/m.test(devices)) return [];
  return [
    ok(
      "by wireguard-go, which takes tens of times the CPU time of plain text. For heavy traffic, use a kernel with WireGuard",
    ),
  ];
}
