// `npm run soak -- --only hosts`: faults on a real swarm of five hosts, while users change it. See
// lab/README.md.
import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { findPostgres, missingForHosts } from "@waggle/test-hosts";
import { type CampaignOptions, runCampaign } from "./soak-hosts/campaign.ts";
import { FAULTS } from "./soak-hosts/faults.ts";
import { parseOrExit } from "./support/arguments.ts";
import { watchInterrupts } from "./support/interrupt.ts";

const NAMES = FAULTS.map(({ name }) => name);
const USAGE = `usage: npm run soak -- --only hosts [--minutes MINUTES] [--seed SEED] [--faults NAME,…] [--without NAME,…] [--baseline] [--mixed-engines] [--once]
faults: ${NAMES.join(", ")}`;

const PROGRAMS = {
  busybox: "busybox-static",
  conntrack: "conntrack",
  curl: "curl",
  flock: "util-linux",
  "mkfs.ext4": "e2fsprogs",
  nft: "nftables",
  rsync: "rsync",
  wg: "wireguard-tools",
  "wireguard-go": "wireguard-go",
};

function readOptions(): CampaignOptions {
  const { values } = parseArgs({
    options: {
      only: { type: "string" },
      minutes: { type: "string", default: "20" },
      seed: { type: "string", default: String(randomInt(1e9)) },
      faults: { type: "string" },
      without: { type: "string" },
      baseline: { type: "boolean", default: false },
      "mixed-engines": { type: "boolean", default: false },
      once: { type: "boolean", default: false },
    },
  });
  const [chosen, without] = [values.faults?.split(",") ?? NAMES, values.without?.split(",") ?? []];
  const unknown = [...chosen, ...without].find((name) => !NAMES.includes(name));
  if (unknown !== undefined) throw new Error(`there is no fault "${unknown}"`);
  if (!/^\d{1,15}$/.test(values.seed)) throw new Error("--seed takes a whole number");
  if (!(Number(values.minutes) > 0)) throw new Error("--minutes takes a number above 0");
  const faults = FAULTS.filter(({ name }) => chosen.includes(name) && !without.includes(name));
  if (faults.length === 0) throw new Error("--without leaves no fault");
  return {
    seed: Number(values.seed),
    minutes: Number(values.minutes),
    faults,
    hasBaseline: values.baseline,
    mixesEngines: values["mixed-engines"],
    playsEachOnce: values.once,
  };
}

async function main(): Promise<number> {
  const options = parseOrExit(USAGE, readOptions);
  // Some shells of root do not have these folders in their PATH, but `ip` and others are there.
  process.env["PATH"] = `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin`;
  const missing =
    missingForHosts({ engines: true, programs: PROGRAMS }) ??
    (findPostgres() === undefined ? "it needs PostgreSQL: apt-get install postgresql" : undefined);
  if (missing !== undefined) {
    console.error(`the campaign cannot run here: ${missing}`);
    return 2;
  }
  const interrupted = await watchInterrupts();
  const hasPassed = await runCampaign(options, interrupted);
  return interrupted.aborted ? 130 : hasPassed ? 0 : 1;
}

// Requests that got no answer would keep the process alive.
process.exit(await main());
