// The options of services, on a real node. No node runs containers, so their tasks stay pending.
import { writeFile } from "node:fs/promises";
import { beforeAll, describe, expect, it } from "vitest";
import type { ServiceJson } from "@waggle/client";
import { createDocker } from "@waggle/local-swarm/testing";
import { splitWords } from "../../src/cli/arguments.ts";
import { TIMEOUT_MS, useLocalNode } from "./local-node.ts";

const { cli, pathOf } = useLocalNode();

async function specOf(name: string): Promise<ServiceJson["Spec"]> {
  return (JSON.parse(await cli(`service inspect ${name}`)) as [ServiceJson])[0].Spec;
}

beforeAll(async () => {
  await writeFile(pathOf("env"), '# comment\r\n\r\n  A=file\r\nQUOTED="x y"\r\nNOT_SET\r\n');
  for (const name of ["one", "two"]) {
    for (const kind of ["secret", "config"]) await cli(`${kind} create ${name} ${pathOf("env")}`);
    await cli(`network create net-${name}`);
  }
}, TIMEOUT_MS);

const rollout = (name: string): string =>
  `--${name}-parallelism 2 --${name}-delay 1m3s --${name}-order start-first --${name}-monitor 9s
   --${name}-max-failure-ratio 0.25 --${name}-failure-action continue`;

const CREATE = `--replicas 0 -l a=b=c -l flag --entrypoint 'sh -c "a b"' -e A=1 -e B= -w /srv -u 1:2 --group audio
  --hostname '{{.Node.ID}}' --container-label c=d --init -t --cap-drop all --cap-add net_admin --sysctl net.a=1
  --stop-signal SIGINT --stop-grace-period 1.5s --log-driver local --log-opt max-size=1m --read-only
  --mount 'src=data,dst=/data,volume-nocopy,volume-label=x=y,volume-driver=local,"volume-opt=o=addr=h,rw",volume-subpath=s'
  --mount type=bind,source=./here,target=/b,ro,bind-propagation=rslave,bind-recursive=writable
  --mount type=tmpfs,destination=/t,tmpfs-size=1.5MiB,tmpfs-mode=1770,readonly=false
  --secret one --secret src=two,target=key,uid=1,gid=2,mode=0400 --config one
  -p 8080:80 -p 5353-5354:53-54/udp -p 81 -p published=90,target=91,mode=host,protocol=udp
  --network name=net-one,alias=a,alias=b,driver-opt=k=v --endpoint-mode vip --host db:10.0.0.5 --host v6:fd00::1
  --dns 10.0.0.53 --dns-search a.test --dns-option ndots:2 --health-cmd 'test -f /ok' --health-interval 5s
  --health-timeout 500ms --health-retries 2 --health-start-period 1m --health-start-interval 1s
  --limit-cpu 0.29 --limit-memory 1g --limit-pids 9 --reserve-cpu .5 --reserve-memory 64MB --generic-resource GPU=2
  --ulimit nofile=10:20 --ulimit core=-1 --oom-score-adj -5 --constraint node.role==worker
  --placement-pref spread=node.labels.zone --replicas-max-per-node 3 --restart-condition on-failure --restart-delay 2s
  --restart-max-attempts 4 --restart-window 1h ${rollout("update")} ${rollout("rollback")}`;

const UPDATES = [
  `--label-add a=new --label-rm flag --env-add A=2 --env-add C=3 --env-rm B --group-add video --group-rm audio
   --container-label-add e=f --container-label-rm c --init=false --tty=false --read-only=false --sysctl-add net.b=2
   --sysctl-rm net.a --cap-drop NET_ADMIN --cap-add chown --mount-add type=tmpfs,target=/b --mount-rm /data
   --secret-rm two --secret-add src=one,target=key --config-rm one --config-add two --publish-rm 80 --publish-rm 53/udp
   --publish-add 8081:80 --network-rm net-one --network-add net-two --host-rm db --host-add web:10.0.0.6
   --dns-rm 10.0.0.53 --dns-add 10.0.0.54 --dns-search-rm a.test --dns-option-add rotate --ulimit-rm core
   --ulimit-add nofile=30 --generic-resource-rm GPU --generic-resource-add SSD=1 --constraint-rm node.role==worker
   --constraint-add node.id==x --placement-pref-rm spread=node.labels.zone --placement-pref-add spread=node.labels.rack
   --limit-memory 0 --log-driver json-file --image other:1 --args 'a "b c"' --force --no-healthcheck -u ''`,
  "--health-retries 7 --cap-drop RESET --update-delay 0s",
];

/** docker sorts some lists, and shuffles the variables. */
function sorted(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value), (key, field: unknown) =>
    Array.isArray(field) && !["Command", "Args", "Test"].includes(key)
      ? field.map((item) => JSON.stringify(item)).sort()
      : field,
  );
}

it(
  "the options mean what they mean to docker",
  { tags: ["docker-27"], timeout: TIMEOUT_MS },
  async () => {
    const docker = createDocker({ directory: pathOf(""), socketPath: pathOf("docker.sock") });
    const lines = [
      `create --name all --env-from ${pathOf("env")} ${CREATE} image:1 arg`,
      ...UPDATES.map((flags) => `update ${flags} all`),
    ];
    const specsOf = async (run: (line: string) => Promise<unknown>): Promise<unknown[]> => {
      const specs = [];
      for (const line of lines) {
        await run(`service ${line.replace(" ", " -d ")}`);
        specs.push(sorted(await specOf("all")));
      }
      await cli("service rm all");
      return specs;
    };
    const expected = await specsOf((line) =>
      docker.run(
        ...splitWords(
          line.replace(" -d ", " -d --no-resolve-image ").replace("--env-from", "--env-file"),
        ),
      ),
    );
    expect(await specsOf(cli)).toEqual(expected);
  },
);

it("has options that Docker Swarm lacks", async () => {
  await cli(
    `service create -d --name own --replicas 0 --privileged --device /dev/fuse --device /dev/sdb:/dev/a:r --shm-size 1k
     --platform linux/arm64 -p 127.0.0.1:81:80 -p [::1]:81:80 --mount type=tmpfs,target=/t,tmpfs-opt=exec,tmpfs-opt=uid=1 image`,
  );
  await cli("service update -d --device-rm /dev/fuse own");
  const port = { PublishedPort: 81, TargetPort: 80, PublishMode: "host" };
  expect(await specOf("own")).toMatchObject({
    TaskTemplate: {
      ContainerSpec: {
        Privileged: true,
        Devices: [{ PathOnHost: "/dev/sdb", PathInContainer: "/dev/a", CgroupPermissions: "r" }],
        Mounts: [
          { Target: "/t", TmpfsOptions: { Options: [["exec"], ["uid", "1"]] } },
          { Type: "tmpfs", Target: "/dev/shm", TmpfsOptions: { SizeBytes: 1024 } },
        ],
      },
      Placement: { Platforms: [{ OS: "linux", Architecture: "arm64" }] },
    },
    EndpointSpec: {
      Ports: [
        { ...port, HostIP: "127.0.0.1" },
        { ...port, HostIP: "::1" },
      ],
    },
  });
});

it("docker's updates keep the fields that it does not know", { tags: ["docker"] }, async () => {
  const docker = createDocker({ directory: pathOf(""), socketPath: pathOf("docker.sock") });
  await cli(
    "service create -d --name kept --privileged --device /dev/fuse -p 127.0.0.1:82:80 -p [::1]:82:80 image:1",
  );
  const before = await specOf("kept");
  await docker.run("service", "scale", "-d", "kept=2");
  expect(await specOf("kept")).toEqual({ ...before, Mode: { Replicated: { Replicas: 2 } } });
});

describe("the options of `create`", () => {
  it("add variables and labels in an update, replace constraints, and keep the rest", async () => {
    await cli(
      "service create -d --name old -e A=1 -e B=2 -l a=1 --constraint node.id==a -u me image",
    );
    await cli("service update -d -e A -l b=2 --constraint node.id==b --constraint node.id!=c old", {
      A: "9",
    });
    expect(await specOf("old")).toMatchObject({
      Labels: { a: "1", b: "2" },
      TaskTemplate: {
        ContainerSpec: { Env: ["A=9", "B=2"], User: "me" },
        Placement: { Constraints: ["node.id==b", "node.id!=c"] },
      },
    });
  });

  it("take seconds without a unit, and update one task at a time", async () => {
    await cli("service create -d --name slow --update-delay 2.5 image --save");
    const spec = await specOf("slow");
    expect(spec.UpdateConfig).toMatchObject({ Parallelism: 1, Delay: 2_500_000_000 });
    expect(spec.TaskTemplate.ContainerSpec.Args).toEqual(["--save"]);
    await cli("service update -d slow");
    expect(await specOf("slow")).toEqual(spec);
    await cli("service update -d --args '' slow");
    expect((await specOf("slow")).TaskTemplate.ContainerSpec.Args).toBeUndefined();
  });

  it.each([
    ["", { Replicated: { Replicas: 1 } }],
    ["--replicas 0", { Replicated: { Replicas: 0 } }],
    ["--mode global", { Global: {} }],
    ["--mode global-job", { GlobalJob: {} }],
    [
      "--replicas 5 --mode replicated-job",
      { ReplicatedJob: { MaxConcurrent: 5, TotalCompletions: 5 } },
    ],
    [
      "--mode replicated-job --max-concurrent 2 --replicas 5",
      { ReplicatedJob: { MaxConcurrent: 2, TotalCompletions: 5 } },
    ],
  ])("set the mode with %j", async (flags, mode) => {
    expect((await specOf(await cli(`service create -d ${flags} image`))).Mode).toEqual(mode);
  });

  it("keep the concurrency of a job whose completions change", async () => {
    await cli("service create -d --name job --mode replicated-job --replicas 2 image");
    await cli("service update -d --replicas 7 job");
    expect((await specOf("job")).Mode.ReplicatedJob).toEqual({
      MaxConcurrent: 2,
      TotalCompletions: 7,
    });
  });
});

it.each([
  ["--mode global --replicas 2 image", "in mode global"],
  ["--max-concurrent 2 image", "only be used in mode replicated-job"],
  ["process --replicas 3 sleep", "write --replicas before the image"],
  ["--mount src=a image", "needs target=PATH"],
  ["--mount target=/a,size=1 image", 'no field "size"'],
  ["--mount target=/a,ro=yes image", '"yes" is not true or false'],
  ["--mount type=bind,src=/a,dst=/b,volume-nocopy image", "need type=volume"],
  ["--ulimit files=1 image", "Allowed choices are core"],
  ["--ulimit nofile=9:1 image", "above the hard one"],
  ["--secret on image", "secret on not found. Nothing changed."],
  ["--secret src=one,mode=999 image", "an octal number"],
  ["--network no-net image", "`swarm-node network create` creates it"],
  ["-p 127.0.1:80:80 image", "is not an IP address"],
  ["-p 80-82:80 image", "the same number of ports"],
  ["-p 70000:80 image", "from 0 to 65535"],
  ["--limit-memory 1,5g image", "a size such as 512m"],
  ["--limit-cpu half image", "such as 2 or 0.5"],
  ["--no-healthcheck --health-cmd true image", "cannot be used with"],
  ["-e =1 image", "write KEY=value"],
])("refuses %s", async (flags, message) => {
  await expect(cli(`service create -d ${flags}`)).rejects.toThrow(message);
});
