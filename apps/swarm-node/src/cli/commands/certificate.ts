import type { AcmeJson, CertificateJson } from "@waggle/client";
import { type CliIo, explainInterrupt } from "../../io/cli-io.ts";
import { oneLine } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import { readText } from "../../io/read-file.ts";
import { readSecret } from "../../io/secret-files.ts";
import type { CliCommand } from "../context.ts";

interface AuthorityOptions {
  readonly acceptTerms: boolean;
  readonly email?: string;
  readonly caFile?: string;
  readonly eabId?: string;
  readonly eabKeyFile?: string;
}

const DIRECTORY_URLS: ReadonlyMap<string, string> = new Map([
  ["letsencrypt", "https://acme-v02.api.letsencrypt.org/directory"],
  ["letsencrypt-staging", "https://acme-staging-v02.api.letsencrypt.org/directory"],
]);

/** `certificate ls | renew | root | authority` */
export function addCertificateCommands(program: CliCommand, io: CliIo): void {
  const certificate = program.subcommand("certificate", "manage HTTPS certificates for routes");
  certificate
    .listCommand("list automatic certificates with their expiry dates and problems")
    .printAction(renderCertificates, (client) => client.certificates.list());
  certificate
    .subcommand("renew", "renew a certificate now; the current one is kept if renewal fails")
    .argument("<host>", "host name of a route")
    .flag("-d, --detach", "do not wait; `certificate ls` shows the result")
    .clientAction(async (client, host: string, { detach }: { readonly detach: boolean }) => {
      await client.certificates.renew(host);
      if (detach) return;
      const renewed = await client.certificates
        .waitForRenewal(host, { signal: io.signal })
        .catch(
          explainInterrupt(
            io,
            "interrupted. The renewal continues: see `swarm-node certificate ls`.",
          ),
        );
      io.out(`Renewed. ${oneLine(renewed.Summary)}\n`);
    });
  certificate
    .subcommand(
      "root",
      "print the root certificate of the swarm's internal CA, for browsers and `curl --cacert`",
    )
    .clientAction(async (client) => io.out(await client.certificates.root()));
  addAuthorityCommands(certificate, io);
}

function addAuthorityCommands(certificate: CliCommand, io: CliIo): void {
  const authority = certificate.subcommand(
    "authority",
    "manage the ACME certificate authority (CA) for public host names",
  );
  authority
    .subcommand("set", "set the CA, and register an account for the swarm")
    .argument("<url>", "letsencrypt, letsencrypt-staging, or the https:// URL of an ACME directory")
    .flag(
      "--accept-terms",
      "accept the CA's terms of service; without this option, only their URL is shown",
    )
    .option("--email <address>", "contact address for the account")
    .option(
      "--ca-file <file>",
      "root certificate of the CA's HTTPS server in PEM format, if it is not publicly trusted",
    )
    .option("--eab-id <id>", "key ID for external account binding")
    .option(
      "--eab-key-file <file>",
      "key file for external account binding, or - for standard input",
    )
    .clientAction(async (client, url: string, options: AuthorityOptions) => {
      const read = (file: string | undefined, reader: typeof readSecret) =>
        file === undefined ? undefined : reader(file, io);
      const account = await client.certificates.setAuthority({
        DirectoryURL: DIRECTORY_URLS.get(url) ?? url,
        AcceptTerms: options.acceptTerms,
        Email: options.email,
        TrustedRoots: await read(options.caFile, readText),
        ExternalKeyID: options.eabId,
        ExternalKey: (await read(options.eabKeyFile, readSecret))?.trim(),
      });
      io.out(
        `${renderAuthority(account)}Public names now get their certificates there. See \`swarm-node certificate ls\`.\n`,
      );
    });
  authority
    .subcommand("show", "show the CA and the account")
    .printAction(renderAuthority, (client) => client.certificates.authority());
  authority
    .subcommand(
      "unset",
      "remove the account settings; existing certificates are kept but not renewed",
    )
    .clientAction(async (client) => {
      await client.certificates.unsetAuthority();
      io.out("No authority is set. Public names keep their certificates, which are not renewed.\n");
    });
}

function renderCertificates(
  certificates: readonly CertificateJson[],
  options?: TableOptions,
): string {
  const rows = certificates.map((each) => [
    each.Host,
    each.State + (each.InUse ? "" : ", no route"),
    each.Source === "swarm" ? "this swarm" : (each.Issuer ?? ""),
    each.NotAfter?.slice(0, 10) ?? "",
    each.InUse && each.State === "valid" ? (each.RenewAt?.slice(0, 10) ?? "") : "",
  ]);
  const problems = certificates
    .filter(({ Problem }) => Problem)
    .map(({ Summary }) => `\n${oneLine(Summary)}\n`);
  return (
    renderTable(["HOST", "STATE", "ISSUER", "EXPIRES", "RENEWAL"], rows, options) +
    problems.join("")
  );
}

function renderAuthority(account: AcmeJson): string {
  const lines = {
    Authority: account.DirectoryURL,
    Account: account.AccountURL,
    Terms: account.TermsURL,
    "E-mail": account.Email,
    Roots: account.TrustedRoots === undefined ? "the public ones" : "from --ca-file",
  };
  return Object.entries(lines)
    .map(([name, value]) =>
      value === undefined ? "" : `${`${name}:`.padEnd(11)}${oneLine(value)}\n`,
    )
    .join("");
}
