// The stages of `npm test`. Each is a name for some tasks of turbo.json. None of them judges a
// duration: benchmarks run only to show that they still work.

export interface Stage {
  readonly name: string;
  /** Of all packages, such as `test`, or of one, such as `@waggle/raft#test`. */
  readonly tasks: readonly string[];
  /**
   * When the stage runs without being named. `.ci/run-before-release` names each stage that runs
   * "before a release". Default: always.
   */
  readonly runs?: "in CI" | "before a release";
  /** Without these the stage is skipped. Tests name their own needs. */
  readonly needs?: readonly string[];
}

const PROXIES = ["caddy", "traefik", "nginx", "nginx-stream"];

/** The part of the stage `static` that is quick enough for `npm run check`. */
export const TYPES_AND_FORMAT: Stage = {
  name: "static",
  tasks: ["format", "limits", "cycles", "types", "types:root"],
};

export const STAGES: readonly Stage[] = [
  { name: "static", tasks: [...TYPES_AND_FORMAT.tasks, "knip", "api:check"], runs: "in CI" },
  { name: "lint", tasks: ["lint"], runs: "in CI" },
  { name: "repository", tasks: ["test:root"] },
  { name: "unit", tasks: ["test"] },
  { name: "e2e", tasks: ["test:e2e"] },
  { name: "long", tasks: ["test:long", "test:root:long"], runs: "in CI" },
  { name: "soak", tasks: ["test:soak", "test:sim:gossip"], runs: "in CI" },
  { name: "other-node", tasks: ["test:other-node"], runs: "before a release" },
  { name: "other-node-e2e", tasks: ["test:other-node:e2e"], runs: "before a release" },
  { name: "hosts", tasks: ["test:hosts"], runs: "in CI" },
  { name: "e2e-long", tasks: ["test:e2e:long"], runs: "in CI" },
  { name: "stored", tasks: ["test:stored"], runs: "in CI" },
  { name: "upgrade", tasks: ["test:upgrade"], runs: "in CI" },
  { name: "integrations", tasks: ["test:integrations"], runs: "before a release" },
  { name: "old-engine", tasks: ["test:old-engine"], runs: "in CI" },
  { name: "docker-cli", tasks: ["test:docker-cli"], runs: "in CI", needs: ["engines"] },
  { name: "security", tasks: ["test:security"], runs: "in CI" },
  { name: "browser", tasks: ["test:browser"], runs: "in CI" },
  { name: "packages", tasks: ["check:pkg"], runs: "in CI" },
  { name: "install", tasks: ["test:install"], runs: "in CI" },
  { name: "release", tasks: ["test:release"], runs: "before a release" },
  { name: "site", tasks: ["test:site"], runs: "in CI" },
  { name: "runtimes", tasks: ["test:runtimes"], runs: "before a release", needs: ["chromium"] },
  { name: "bench", tasks: ["test:bench"], runs: "before a release", needs: ["ps"] },
  {
    name: "bench:raft",
    tasks: ["test:bench:raft"],
    runs: "before a release",
    needs: ["etcd", "etcdctl"],
  },
  {
    name: "bench:routes",
    tasks: ["test:bench:routes"],
    runs: "before a release",
    needs: [...PROXIES, "h2load", "openssl", "wrk"],
  },
];
