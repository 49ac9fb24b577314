import {
  loadTestImage,
  missingForHosts,
  type Hosts,
  type TestImageOptions,
} from "@waggle/test-hosts";

/** Programs that the example needs on its hosts and in its images, with their Debian packages. */
const PROGRAMS = {
  nft: "nftables",
  conntrack: "conntrack",
  curl: "curl",
  busybox: "busybox-static",
  nginx: "nginx",
  "redis-server": "redis-server",
  "redis-cli": "redis-tools",
};

/**
 * Builds images that replace the public ones of `examples/shop`, because test hosts cannot reach a
 * registry. They contain the same programs from this machine.
 */
const IMAGES: readonly TestImageOptions[] = [
  {
    reference: "nginx:1-alpine",
    programs: ["nginx"],
    folders: ["/run", "/var/lib/nginx", "/var/log/nginx"],
    config: { Cmd: ["nginx", "-g", "daemon off;"], StopSignal: "SIGQUIT" },
  },
  {
    reference: "redis:7-alpine",
    programs: ["redis-server", "redis-cli"],
    folders: ["/data"],
    config: { Cmd: ["redis-server"], WorkingDir: "/data" },
  },
  { reference: "node:26-alpine", programs: [process.execPath], config: { Cmd: ["node"] } },
];

/** Returns why this machine cannot run the example on test hosts, or undefined if it can. */
export function missingForShop(): string | undefined {
  return missingForHosts({ engines: true, programs: PROGRAMS });
}

export async function loadShopImages(hosts: Pick<Hosts, "all">): Promise<void> {
  await Promise.all(IMAGES.map((image) => loadTestImage(hosts.all, image)));
}
