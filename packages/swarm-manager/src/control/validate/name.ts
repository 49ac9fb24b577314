import { isDnsName } from "../../addressing/dns-name.ts";
import { invalid } from "../../errors.ts";
import { NAME_LENGTH_MAX } from "../limits.ts";

const dnsName = /^[a-zA-Z0-9](?:[a-zA-Z0-9_-]*[a-zA-Z0-9])?$/;

/**
 * Checks the name of a service or network: a DNS label, as Docker defines it. @throws ControlError `invalid-argument`
 */
export function validateName(name: string): void {
  if (name.length > NAME_LENGTH_MAX) {
    throw invalid(`name must be ${NAME_LENGTH_MAX} characters or fewer`);
  }
  if (name === "") throw invalid("meta: name must be provided");
  if (!dnsName.test(name)) {
    throw invalid(
      'name must be valid as a DNS name component: letters, digits, and within it "-" and "_", not' +
        ` ${JSON.stringify(name)}`,
    );
  }
}

/** Checks further DNS names of a service or container. @throws ControlError `invalid-argument` */
export function validateAliases(aliases: readonly string[]): void {
  const wrong = aliases.find((alias) => !isDnsName(alias));
  if (wrong === undefined) return;
  throw invalid(`alias ${JSON.stringify(wrong)} is not a valid DNS name`);
}
