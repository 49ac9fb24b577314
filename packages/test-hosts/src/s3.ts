import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCommand } from "./command.ts";
import { Daemon } from "./daemon.ts";
import { freePorts } from "./free-ports.ts";
import type { Host } from "./host.ts";

/** Time for an S3 server to accept a first object after its start. */
const S3_START_TIMEOUT_MS = 90_000;

const CREDENTIALS = { accessKeyId: "test-user", secretAccessKey: "test-secret" };
const WEED_PORTS = ["s3", "master", "volume", "filer"].flatMap((name) => [
  `${name}.port`,
  `${name}.port.grpc`,
]);

/** An S3 server with the bucket `bucket`. */
export interface S3Server extends Readonly<typeof CREDENTIALS> {
  readonly endpoint: string;
  /** Sends a signed GET request with `curl`, such as for `bucket?uploads=`. */
  get(path: string): Promise<string>;
  stop(): Promise<void>;
}

/**
 * Starts `rclone serve s3`, SeaweedFS or MinIO on a host, or else on this machine's loopback
 * address.
 */
export async function startS3(
  program: "rclone" | "weed" | "minio",
  host?: Host,
): Promise<S3Server> {
  const directory = await mkdtemp(join(tmpdir(), "test-s3-"));
  const address = host?.address ?? process.env["TEST_HOST"] ?? "127.0.0.1";
  const ports = host
    ? WEED_PORTS.map((_, index) => 9_000 + index)
    : await freePorts(address, WEED_PORTS.length);
  const endpoint = `http://${address}:${ports[0]}`;
  const { accessKeyId: id, secretAccessKey: secret } = CREDENTIALS;
  const there = (...argv: [string, ...string[]]) => host?.command(argv) ?? argv;
  const signed = [
    "--aws-sigv4",
    "aws:amz:us-east-1:s3",
    `-u${id}:${secret}`,
    "-Hx-amz-content-sha256: UNSIGNED-PAYLOAD",
  ];
  const curl = (path: string, ...args: string[]) =>
    runCommand(there("curl", "-sf", "--noproxy", "*", ...signed, ...args, `${endpoint}/${path}`));
  const data = join(directory, "data");
  await mkdir(data);
  const listen = `${address}:${ports[0]}`;
  const commands = {
    rclone: [
      "rclone",
      "serve",
      "s3",
      data,
      "--config=",
      `--auth-key=${id},${secret}`,
      `--addr=${listen}`,
    ],
    weed: [
      `AWS_ACCESS_KEY_ID=${id}`,
      `AWS_SECRET_ACCESS_KEY=${secret}`,
      ...weedCommand(data, address, ports),
    ],
    minio: [
      ...[`MINIO_ROOT_USER=${id}`, `MINIO_ROOT_PASSWORD=${secret}`],
      ...["MINIO_BROWSER=off", "MINIO_UPDATE=off", `HOME=${directory}`],
      ...["minio", "server", data, `--address=${listen}`],
    ],
  };
  const argv = there("env", ...commands[program]);
  const isReady = async (): Promise<boolean> => {
    await Promise.allSettled([curl("bucket", "-XPUT")]);
    const [write] = await Promise.allSettled([
      curl("bucket/ready", "-XPUT", "-HContent-Type: text/plain", "-dready"),
    ]);
    return write.status === "fulfilled";
  };
  const logFile = join(directory, "log");
  const daemon = await Daemon.start({
    what: program,
    argv,
    logFile,
    timeoutMs: S3_START_TIMEOUT_MS,
    isReady,
  });
  const stop = async (): Promise<void> => {
    await daemon.end("SIGKILL");
    // No option of SeaweedFS moves these sockets.
    for (const [index, name] of program === "weed" ? WEED_PORTS.entries() : []) {
      await rm(`/tmp/seaweedfs-${name.replace(".port.", "-")}-${ports[index]}.sock`, {
        force: true,
      });
    }
    await rm(directory, { recursive: true, force: true });
  };
  return { ...CREDENTIALS, endpoint, get: (path) => curl(path), stop };
}

function weedCommand(data: string, address: string, ports: readonly number[]): string[] {
  return [
    ...["weed", "-logtostderr", "server", "-s3", `-dir=${data}`, `-ip=${address}`],
    ...[
      "-master.telemetry=false",
      "-master.peers=none",
      "-master.volumeSizeLimitMB=100",
      "-volume.max=50",
      "-s3.port.iceberg=0",
    ],
    ...["s3", "filer"].map((name) => `-${name}.localSocket=${join(data, `${name}.sock`)}`),
    ...WEED_PORTS.map((name, index) => `-${name}=${ports[index]}`),
  ];
}
