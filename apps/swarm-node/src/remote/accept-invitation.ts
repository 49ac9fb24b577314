import { createHash, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "node:tls";
import { callEndpoint, endpoints } from "@waggle/client/internal/endpoints";
import { InvalidArgumentError } from "commander";
import { type Client, isClientError, type WhoAmIJson } from "@waggle/client";
import * as contexts from "@waggle/client/internal";
import {
  explainTlsFailure,
  MachineFailure,
  SSH_TIMEOUT_MS,
  TlsMachine,
  withMachines,
} from "@waggle/client/internal/machines";
import { authorityFingerprint, createUserKey, parseInvitation } from "@waggle/swarm-identity";
import { messageOf, unavailable } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";

/**
 * Generates a key, has the managers add it to the invited user, and stores the context. The key is
 * on disk before it is sent. So after a lost answer, the same call finds that the managers already
 * know it.
 * @param given - Addresses that are tried before those of the invitation.
 */
export async function acceptInvitation(
  name: string,
  text: string,
  given: readonly contexts.TlsAddress[],
  io: CliIo,
): Promise<WhoAmIJson> {
  const { addresses, fingerprint, secret } = parseInvitation(text);
  const machines = [...given, ...addresses.map(contexts.readTlsAddress)];
  if (machines.length === 0) {
    throw new InvalidArgumentError("the invitation names no manager. Add one as tls://HOST:PORT.");
  }
  const id = createHash("sha256").update(`folder ${secret}`).digest("hex").slice(0, 16);
  const pending = contexts.credentialsFolder(`.invitation-${id}`, io.env);
  // The key file is written last, so its presence means that the credentials are complete.
  if (!existsSync(join(pending, contexts.CREDENTIAL_FILES.key))) {
    const authority = await fetchAuthority(machines, fingerprint, io.signal);
    await contexts.writeCredentials(pending, { authority, ...createUserKey() });
  }
  const credentials = contexts.readCredentials(pending);
  const user = await withMachines(
    machines.map((address) => new TlsMachine(address, credentials)),
    io.signal,
    (client) => redeem(client, secret),
  ).catch((cause: unknown) => {
    if (isClientError(cause) && cause.status === 403) throw cause;
    const message = `${messageOf(cause)}\nThe invitation is not lost: run the same command again on this machine.`;
    throw unavailable(message, { cause });
  });
  await contexts.storeUserContext(name, { machines, credentials }, io.env);
  await rm(pending, { recursive: true, force: true });
  return user;
}

async function redeem(client: Client, secret: string): Promise<WhoAmIJson> {
  try {
    return await client.users.whoAmI();
  } catch (error) {
    if (!isClientError(error) || error.status !== 401) throw error;
  }
  await callEndpoint(client, endpoints.acceptInvitation, {
    headers: { authorization: `Bearer ${secret}` },
  });
  return client.users.whoAmI();
}

/** Resolves to the certificate with the fingerprint, from the first manager that shows it. */
async function fetchAuthority(
  machines: readonly contexts.TlsAddress[],
  fingerprint: string,
  interrupted: AbortSignal,
): Promise<string> {
  const done = new AbortController();
  const end = (): void => done.abort();
  const deadline = setTimeout(end, SSH_TIMEOUT_MS);
  const stopListening = contexts.onAbort(interrupted, end);
  try {
    return await Promise.any(
      machines.map((at) => fetchCaCertificate(at, fingerprint, done.signal)),
    );
  } catch (cause) {
    const reasons = (cause as AggregateError).errors.map(messageOf).join("\n");
    const advice =
      "The invitation was not used. If the managers have other addresses here, add one as tls://HOST:PORT.";
    throw unavailable(`${reasons}\n${advice}`, { cause });
  } finally {
    clearTimeout(deadline);
    stopListening();
    end();
  }
}

/**
 * Fetches a manager's CA certificate. Nothing is sent on this connection, because nothing is
 * verified yet.
 * @throws MachineFailure
 */
async function fetchCaCertificate(
  address: contexts.TlsAddress,
  fingerprint: string,
  signal: AbortSignal,
): Promise<string> {
  const socket = connect({ host: address.host, port: address.port, rejectUnauthorized: false });
  try {
    await once(socket, "secureConnect", { signal }).catch((error: unknown) => {
      if (signal.aborted) throw new MachineFailure(address, "no answer. Check the firewalls.");
      throw explainTlsFailure(address, error);
    });
    try {
      const { raw } = socket.getPeerCertificate(true).issuerCertificate;
      const authority = new X509Certificate(raw).toString();
      if (authorityFingerprint(authority) === fingerprint) return authority;
    } catch {
      // The server presented no CA certificate.
    }
    throw new MachineFailure(address, "it is not a manager of the swarm in the invitation.");
  } finally {
    socket.destroy();
  }
}
