import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { LocalNode } from "@waggle/local-swarm/testing";
import { createAuthority } from "@waggle/swarm-identity";
import { withService } from "./service-create.ts";
import { untilRunning } from "./services.ts";
import type { Docker } from "./docker.ts";
import { expectAt, prints, type Trial, type Trials } from "./trial.ts";

/** Machines without a Docker Engine for trials that change the membership. */
export interface SpareNodes {
  /** Name of a worker of the swarm. */
  readonly worker: string;
  /** Nodes without a swarm. Trials leave their swarms again. */
  readonly first: LocalNode;
  readonly second: LocalNode;
}

const LEAVE_TIMEOUT_MS = 60_000;

/** Trials of `docker node` and `docker swarm`. */
export function membershipTrials(spare: SpareNodes): Readonly<Record<string, Trials>> {
  return { ...nodeTrials(spare), ...swarmTrials(spare) };
}

function nodeTrials({ worker, ...spare }: SpareNodes): Readonly<Record<string, Trials>> {
  const updates = (words: readonly string[], path: string, expected: unknown): Trial => {
    return async (docker) => {
      await docker.run("node", "update", ...words, worker);
      expectAt(await docker.inspect("node", worker), path, expected);
    };
  };
  const ps = (words: readonly string[], expected: RegExp): Trial => {
    return (docker) =>
      withService(docker, [], async (id) => {
        await untilRunning(docker, id);
        await prints(
          ["node", "ps", "--filter", "desired-state=running", ...words, worker],
          expected,
        )(docker);
      });
  };
  const removes = (...words: readonly string[]): Trial =>
    withPair(spare, async ({ manager, member }) => {
      const [id = ""] = (await member.run("info", "--format", "{{.Swarm.NodeID}}")).split("\n");
      if (words.length === 0) await member.run("swarm", "leave");
      await eventually(() => manager.run("node", "rm", ...words, id));
      await prints(["node", "ls", "--quiet"], new RegExp(`^(?![^]*${id})`))(manager);
    });
  return {
    "node promote": {
      "": withPair(spare, async ({ manager, member }) => {
        const [id = ""] = (await member.run("info", "--format", "{{.Swarm.NodeID}}")).split("\n");
        await manager.run("node", "promote", id);
        await eventually(() =>
          prints(["info", "--format", "{{.Swarm.Managers}}"], /^2\n/)(manager),
        );
      }),
    },
    "node demote": {
      "": withPair(
        spare,
        async ({ manager, member }) => {
          const [id = ""] = (await member.run("info", "--format", "{{.Swarm.NodeID}}")).split("\n");
          await manager.run("node", "demote", id);
          await eventually(() =>
            prints(["info", "--format", "{{.Swarm.Managers}}"], /^1\n/)(manager),
          );
        },
        { role: "manager" },
      ),
    },
    "node inspect": {
      "": prints(["node", "inspect", "self"], /"Role": "manager"/),
      "--format": prints(["node", "inspect", "--format", "{{.Spec.Role}}", "self"], /^manager\n$/),
      "--pretty": prints(["node", "inspect", "--pretty", "self"], /Architecture:\s+\S+/),
    },
    "node ls": {
      "": prints(["node", "ls"], /Ready +Active +Leader/),
      "--filter": prints(["node", "ls", "--filter", "role=worker", "--quiet"], /^\w{25}\n$/),
      "--format": prints(["node", "ls", "--format", "{{.ManagerStatus}}"], /^Leader$/m),
      "--quiet": prints(["node", "ls", "--quiet"], /^(\w{25}\n){2}$/),
    },
    "node ps": {
      "": ps([], /trial-\d+\.1 .*Running/),
      "--filter": ps(["--filter", "name=nothing", "--quiet"], /^$/),
      "--format": ps(["--format", "{{.DesiredState}}"], /^Running$/m),
      "--no-resolve": ps(["--no-resolve", "--format", "{{.Node}}"], /^\w{25}$/m),
      "--no-trunc": ps(["--no-trunc", "--format", "{{.ID}}"], /^\w{25}$/m),
      "--quiet": ps(["--quiet"], /^\w+$/m),
    },
    "node rm": { "": removes(), "--force": removes("--force") },
    "node update": {
      "": updates(["--label-add", "a=b"], "Spec.Labels", { a: "b" }),
      "--availability": async (docker) => {
        await updates(["--availability", "drain"], "Spec.Availability", "drain")(docker);
        await updates(["--availability", "active"], "Spec.Availability", "active")(docker);
      },
      "--label-add": updates(["--label-add", "a=b"], "Spec.Labels", { a: "b" }),
      "--label-rm": async (docker) => {
        await docker.run("node", "update", "--label-add", "c=d", worker);
        await updates(["--label-rm", "c"], "Spec.Labels", /^(?!.*"c")/)(docker);
      },
      "--role": updates(["--role", "worker"], "Spec.Role", "worker"),
    },
  };
}

function swarmTrials(
  spare: Pick<SpareNodes, "first" | "second">,
): Readonly<Record<string, Trials>> {
  /** Creates a swarm with these options, and expects a value in `docker info`. */
  const inits = (words: readonly string[], path: string, expected: unknown): Trial =>
    withSwarm(spare, words, (docker) => expectInfo(docker, path, expected));
  const updates = (words: readonly string[], path: string, expected: unknown): Trial =>
    withSwarm(spare, [], async (docker) => {
      await docker.run("swarm", "update", ...words);
      await expectInfo(docker, path, expected);
    });
  const joins = (words: readonly string[], path: string, expected: unknown): Trial =>
    withPair(spare, ({ member }) => expectInfo(member, path, expected), { words });
  const withLock = (check: (docker: Docker, key: string) => Promise<void>): Trial =>
    withSwarm(spare, ["--autolock"], async (docker) =>
      check(docker, await docker.run("swarm", "unlock-key", "--quiet")),
    );
  const spec = "Swarm.Cluster.Spec";
  const settings: Readonly<Record<string, readonly [string[], string, unknown]>> = {
    "--autolock": [["--autolock"], `${spec}.EncryptionConfig.AutoLockManagers`, true],
    "--cert-expiry": [["--cert-expiry", "48h"], `${spec}.CAConfig.NodeCertExpiry`, 1.728e14],
    "--dispatcher-heartbeat": [
      ["--dispatcher-heartbeat", "7s"],
      `${spec}.Dispatcher.HeartbeatPeriod`,
      7e9,
    ],
    "--external-ca": [
      ["--external-ca", "protocol=cfssl,url=https://ca.example"],
      `${spec}.CAConfig.ExternalCAs`,
      /ca\.example/,
    ],
    "--max-snapshots": [["--max-snapshots", "3"], `${spec}.Raft.KeepOldSnapshots`, 3],
    "--snapshot-interval": [["--snapshot-interval", "500"], `${spec}.Raft.SnapshotInterval`, 500],
    "--task-history-limit": [
      ["--task-history-limit", "2"],
      `${spec}.Orchestration.TaskHistoryRetentionLimit`,
      2,
    ],
  };
  const each = (trial: typeof inits): Trials =>
    Object.fromEntries(
      Object.entries(settings).map(([option, values]) => [option, trial(...values)]),
    );
  const drained = async (docker: Docker): Promise<void> =>
    prints(["info", "--format", "{{.Swarm.LocalNodeState}}"], /^active\n$/)(docker);
  return {
    "swarm init": {
      "": inits([], "Swarm.ControlAvailable", true),
      ...each(inits),
      "--advertise-addr": inits(["--advertise-addr", "lo"], "Swarm.NodeAddr", "127.0.0.1"),
      "--availability": withSwarm(spare, ["--availability", "drain"], (docker) =>
        prints(
          ["node", "inspect", "--format", "{{.Spec.Availability}}", "self"],
          /^drain\n$/,
        )(docker),
      ),
      "--data-path-addr": inits(["--data-path-addr", "lo"], "Swarm.NodeAddr", "127.0.0.1"),
      "--data-path-port": inits(["--data-path-port", "4790"], "Swarm.Cluster.DataPathPort", 4790),
      "--default-addr-pool": inits(
        ["--default-addr-pool", "10.60.0.0/16"],
        "Swarm.Cluster.DefaultAddrPool",
        ["10.60.0.0/16"],
      ),
      "--default-addr-pool-mask-length": inits(
        ["--default-addr-pool-mask-length", "26"],
        "Swarm.Cluster.SubnetSize",
        26,
      ),
      "--force-new-cluster": async (docker) => {
        const node = docker.at(spare.first.socketPath);
        await node.run("swarm", "init");
        try {
          // Refused, because the swarm works. The tests of recoveries have one that does not.
          const error = await node.run("swarm", "init", "--force-new-cluster").catch(String);
          if (!/majority.*works/.test(error)) throw new Error(error);
        } finally {
          await node.run("swarm", "leave", "--force");
        }
      },
      "--listen-addr": inits(["--listen-addr", "lo:0"], "Swarm.RemoteManagers", /127\.0\.0\.1/),
    },
    "swarm update": {
      "": updates(["--task-history-limit", "3"], spec, /Limit":3/),
      ...each(updates),
    },
    "swarm join": {
      "": joins([], "Swarm.LocalNodeState", "active"),
      "--advertise-addr": joins(["--advertise-addr", "lo"], "Swarm.NodeAddr", "127.0.0.1"),
      "--availability": withPair(
        spare,
        ({ manager }) =>
          prints(["node", "ls", "--format", "{{.Availability}}"], /^Drain$/m)(manager),
        { words: ["--availability", "drain"] },
      ),
      "--data-path-addr": joins(["--data-path-addr", "lo"], "Swarm.NodeAddr", "127.0.0.1"),
      "--listen-addr": joins(["--listen-addr", "lo:0"], "Swarm.NodeAddr", "127.0.0.1"),
      "--token": joins([], "Swarm.LocalNodeState", "active"),
    },
    "swarm join-token": {
      "": prints(["swarm", "join-token", "worker"], /docker swarm join --token \S+ \S+:\d+/),
      "--quiet": prints(["swarm", "join-token", "--quiet", "worker"], /^\S+\n$/),
      "--rotate": async (docker) => {
        const before = await docker.run("swarm", "join-token", "--quiet", "worker");
        await docker.run("swarm", "join-token", "--rotate", "worker");
        const after = await docker.run("swarm", "join-token", "--quiet", "worker");
        if (after === before) throw new Error("the token is the same");
      },
    },
    "swarm leave": {
      "": withPair(spare, async ({ member }) => {
        await member.run("swarm", "leave");
        await expectInfo(member, "Swarm.LocalNodeState", "inactive");
      }),
      "--force": withSwarm(spare, [], drained),
    },
    "swarm ca": {
      "": prints(["swarm", "ca"], /BEGIN CERTIFICATE/),
      "--ca-cert": rotates("--ca-cert", "CERTIFICATE", ["--ca-key", "KEY"]),
      "--ca-key": rotates("--ca-cert", "CERTIFICATE", ["--ca-key", "KEY"]),
      "--cert-expiry": rotates("--cert-expiry", "48h"),
      "--detach": rotates("--detach"),
      "--external-ca": rotates("--external-ca", "protocol=cfssl,url=https://ca.example", [
        "--ca-cert",
        "CERTIFICATE",
      ]),
      "--quiet": rotates("--quiet"),
      "--rotate": rotates(),
    },
    "swarm unlock": {
      "": withLock(async (docker, key) => {
        await spare.first.stop();
        await spare.first.start();
        await expectInfo(docker, "Swarm.LocalNodeState", "locked");
        await docker.runWith({ input: key }, "swarm", "unlock");
        await expectInfo(docker, "Swarm.LocalNodeState", "active");
      }),
    },
    "swarm unlock-key": {
      "": withLock(prints(["swarm", "unlock-key"], /SWMKEY-1-/)),
      "--quiet": withLock(prints(["swarm", "unlock-key", "--quiet"], /^SWMKEY-1-\S+\n$/)),
      "--rotate": withLock(async (docker, key) => {
        const next = await docker.run("swarm", "unlock-key", "--rotate", "--quiet");
        if (next === key) throw new Error("the key is the same");
      }),
    },
  };
}

/**
 * Replaces the root certificate of the swarm. `CERTIFICATE` and `KEY` stand for the files of an own
 * one.
 */
function rotates(...words: readonly (string | readonly string[])[]): Trial {
  return async (docker) => {
    const own = createAuthority();
    const files = Object.entries({ CERTIFICATE: own.certificate, KEY: own.key }).map(
      ([kind, text]) => {
        const path = join(docker.directory, `${kind}.pem`);
        writeFileSync(path, text);
        return [kind, path] as const;
      },
    );
    const paths = new Map<string, string>(files);
    const filled = words.flat().map((word) => paths.get(word) ?? word);
    const before = await docker.run("swarm", "ca");
    await docker.run("swarm", "ca", "--rotate", ...filled);
    await eventually(async () => {
      const root = await docker.run("swarm", "ca");
      const isRight = words.includes("CERTIFICATE") ? root === own.certificate : root !== before;
      if (!isRight) throw new Error("the root was not replaced");
    });
  };
}

async function expectInfo(docker: Docker, path: string, expected: unknown): Promise<void> {
  expectAt(JSON.parse(await docker.run("info", "--format", "{{json .}}")), path, expected);
}

/** Creates a swarm on a node without one, and leaves it after the check. */
function withSwarm(
  { first }: Pick<SpareNodes, "first">,
  words: readonly string[],
  check: (docker: Docker) => Promise<void>,
): Trial {
  return async (docker) => {
    const node = docker.at(first.socketPath);
    await node.run("swarm", "init", ...words);
    try {
      await check(node);
    } finally {
      await node.run("swarm", "leave", "--force");
    }
  };
}

/** How the second node of a pair joins. */
interface Joining {
  /** Default: worker. */
  readonly role?: "worker" | "manager";
  /** Options of `docker swarm join`. Default: none. */
  readonly words?: readonly string[];
}

/** Creates a swarm with two nodes. */
function withPair(
  { first, second }: Pick<SpareNodes, "first" | "second">,
  check: (nodes: { readonly manager: Docker; readonly member: Docker }) => Promise<void>,
  { role = "worker", words = [] }: Joining = {},
): Trial {
  return withSwarm({ first }, [], async (manager) => {
    const member = manager.at(second.socketPath);
    const command = await manager.run("swarm", "join-token", role);
    const [, token = "", address = ""] = /--token (\S+) (\S+)/.exec(command) ?? [];
    await member.run("swarm", "join", ...words, "--token", token, address);
    try {
      // A node that leaves before its first session never counts as down.
      await eventually(() =>
        prints(["node", "ls", "--format", "{{.Status}}"], /^Ready\nReady\n$/)(manager),
      );
      await check({ manager, member });
    } finally {
      await member.run("swarm", "leave", "--force").catch(() => undefined);
    }
  });
}

/** Repeats what can fail for a moment, e.g. until a node counts as down. */
async function eventually(attempt: () => Promise<unknown>): Promise<void> {
  const deadline = performance.now() + LEAVE_TIMEOUT_MS;
  for (;;) {
    try {
      await attempt();
      return;
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
    await sleep(200);
  }
}
