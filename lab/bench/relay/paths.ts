import { writeFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { waitUntil } from "@waggle/local-swarm/testing";
import { createRelay, type Relay, type RelayCredentials } from "@waggle/relay";
import {
  createAuthority,
  createCertificateRequest,
  issueCertificate,
} from "@waggle/swarm-identity";
import { HOST, startNginx } from "./nginx.ts";

/** Of each relay, and workers of each nginx. */
export const PROCESSES = Math.min(availableParallelism(), 8);

/**
 * Ports that lead to the server: through one proxy, and through two with mutual TLS between them.
 */
export interface Paths {
  readonly plain: number;
  readonly tls: number;
}

export interface PathOptions {
  readonly directory: string;
  readonly serverPort: number;
  /** Stops the proxies. */
  readonly opened: AsyncDisposableStack;
}

const authority = createAuthority();

function credentialsOf(nodeId: string): RelayCredentials {
  const { request, key } = createCertificateRequest();
  const subject = { organization: "bench", role: "relay", nodeId };
  const certificate = issueCertificate(authority, request, subject);
  return { certificate, key, roots: [authority.certificate] };
}

export async function relayPaths({ directory, serverPort, opened }: PathOptions): Promise<Paths> {
  const open = async (id: string): Promise<Relay> => {
    const relay = await createRelay({
      directory: join(directory, id),
      peerAddress: { host: HOST, port: 0 },
      processesMin: PROCESSES,
      endsWithController: true,
    });
    opened.defer(() => relay.close({ keep: false }));
    await relay.setCredentials(credentialsOf(id));
    return relay;
  };
  const [entry, exit] = [await open("entry"), await open("exit")];
  const named = (id: string) => ({ id, pool: id, protocol: "tcp", ready: true }) as const;
  const address = { host: HOST, port: serverPort };
  await exit.replaceAll({
    listeners: [],
    targets: [{ ...named("tls"), address }],
    peers: [{ id: "entry" }],
  });
  await entry.replaceAll({
    listeners: ["plain", "tls"].map((id) => ({ ...named(id), host: HOST, port: 0 })),
    targets: [
      { ...named("plain"), address },
      { ...named("tls"), peer: "exit" },
    ],
    peers: [{ id: "exit", address: { host: HOST, port: exit.peerPort! } }],
  });
  for (const relay of [entry, exit]) {
    const isComplete = async () => (await relay.stats()).processes === PROCESSES || undefined;
    await waitUntil("the processes of the relay", isComplete);
  }
  return { plain: entry.portOf("plain")!, tls: entry.portOf("tls")! };
}

/** With nginx's defaults, plus resumed TLS sessions. */
export async function nginxPaths({ directory, serverPort, opened }: PathOptions): Promise<Paths> {
  const settings = async (id: string, prefix: string): Promise<string> => {
    const { certificate, key } = credentialsOf(id);
    const file = join(directory, `${id}.pem`);
    await writeFile(file, `${certificate}\n${key}`);
    return `${prefix}_certificate ${file}; ${prefix}_certificate_key ${file}; ${prefix}_protocols TLSv1.3;`;
  };
  const root = join(directory, "root.pem");
  await writeFile(root, authority.certificate);
  const proxy = async (server: (listen: string) => string): Promise<number> => {
    const config = (listen: string): string => `stream { server { ${server(listen)} } }`;
    const { port, stop } = await startNginx(directory, PROCESSES, config);
    opened.defer(stop);
    return port;
  };
  const [asExit, asEntry] = [await settings("exit", "ssl"), await settings("entry", "proxy_ssl")];
  const exit = await proxy(
    (listen) => `${listen} ssl; proxy_pass ${HOST}:${serverPort}; ${asExit}
      ssl_verify_client on; ssl_client_certificate ${root}; ssl_session_cache shared:sessions:10m;`,
  );
  return {
    plain: await proxy((listen) => `${listen}; proxy_pass ${HOST}:${serverPort};`),
    tls: await proxy(
      (listen) => `${listen}; proxy_pass exit; proxy_ssl on; ${asEntry}
        proxy_ssl_verify on; proxy_ssl_name exit; proxy_ssl_trusted_certificate ${root};
      } upstream exit { server ${HOST}:${exit};`,
    ),
  };
}
