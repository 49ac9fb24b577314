import { unwatchFile, watchFile } from "node:fs";
import { Admission } from "../core/admission.ts";
import { NetworkModel } from "../core/model.ts";
import { finish } from "../core/steps.ts";
import { FALLBACK_DNS_POLL_MS } from "../limits.ts";
import { createHostSystem } from "../system.ts";
import { Forwarder } from "./forwarder.ts";
import { followHostResolvers } from "./host-resolvers.ts";
import { readNames } from "./names-file.ts";
import { NameServer } from "./server.ts";

/**
 * The program of `HostNetworkOptions.standIn`. Answers DNS queries until its file is replaced or
 * deleted.
 * @param args The arguments that the program got after its `command`.
 * @throws if the file cannot be read, or the port is in use.
 */
export async function runFallbackDns([file = "", fd]: readonly string[]): Promise<void> {
  const replaced = new Promise((resolve) => {
    watchFile(file, { interval: FALLBACK_DNS_POLL_MS }, resolve);
  });
  try {
    const { port, resolvers, networks, members, services } = await readNames(file);
    const model = new NetworkModel();
    // The file may have been written in the middle of a change.
    finish(
      new Admission(model).apply({
        networks: { put: networks },
        members: { put: members },
        services: { put: services },
      }),
    );
    const forwarder = new Forwarder(followHostResolvers(model, resolvers));
    const server = new NameServer({ model, isReady: ({ ready }) => ready }, forwarder);
    const taken = await server.resume(fd === undefined ? { port } : { fd: Number(fd) });
    await replaced;
    // Delete the conntrack entries, or a client that reuses its socket would be redirected to this
    // port forever.
    const flows = `-D -p udp --orig-port-dst 53 --reply-src 127.0.0.1 --reply-port-src ${taken}`;
    await createHostSystem().run("conntrack", flows.split(" "));
    await server.close();
  } finally {
    unwatchFile(file);
  }
}
