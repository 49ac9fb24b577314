import { rootCertificates } from "node:tls";
import { expect, test } from "vitest";
import { parseCaFile, parseCredentials } from "../src/bucket-files.ts";

const keys = (id: string, secret = "s#e;c=/+") =>
  `aws_access_key_id = ${id}\naws_secret_access_key = ${secret}\n`;

test.each([
  "AWS_ACCESS_KEY_ID=id\r\nAWS_SECRET_ACCESS_KEY=s#e;c=/+",
  "\texport  AWS_ACCESS_KEY_ID='id' # ours\n  export AWS_SECRET_ACCESS_KEY=\"s#e;c=/+\"\t\n",
  `# AWS_ACCESS_KEY_ID=old\n${keys("id ; ours")}AWS_SESSION_TOKEN=\nAWS_REGION=eu`,
  `[default]\nregion = eu\n[backups]\n${keys("id")}`,
  `[other]\n${keys("x")}aws_session_token = t\n [default] # ours\n${keys("id")}`,
])("credentials are read as people write them (%#)", (text) => {
  expect(parseCredentials(text)).toEqual({ accessKeyId: "id", secretAccessKey: "s#e;c=/+" });
});

test("a profile is chosen by its name, and never guessed", () => {
  const text = `[a]\n${keys("1")}[profile b]\n${keys("2")}`;
  expect(parseCredentials(text, "b").accessKeyId).toBe("2");
  expect(() => parseCredentials(text)).toThrow("--credentials-profile: a, b.");
  expect(() => parseCredentials(`[a]\n${keys("1")}`, "b")).toThrow("--credentials-profile: a.");
});

test.each([
  [keys("1", "hush") + keys("2", "hush"), "exactly one line AWS_ACCESS_KEY_ID"],
  [keys("1", "hush hush"), "exactly one line AWS_SECRET_ACCESS_KEY"],
  [keys("1", "# hush"), "exactly one line AWS_SECRET_ACCESS_KEY"],
  [`${keys("1")}aws_session_token=hush`, "permanent access key"],
  [`[default]\naws_access_key_id=1\n[b]\n${keys("2", "hush")}`, "AWS_SECRET_ACCESS_KEY"],
])("a refusal of credentials repeats no secret (%#)", (text, message) => {
  expect(() => parseCredentials(text)).toThrow(message);
  expect(() => parseCredentials(text)).not.toThrow("hush");
});

test("a CA file gives only its certificates", () => {
  const root = `${rootCertificates[0]}\n`;
  const unwrapped = (pem: string) => pem.replaceAll("\n", "");
  expect(unwrapped(parseCaFile(`Note\r\n${root}${root}`))).toBe(unwrapped(root + root));
  expect(() => parseCaFile(`${root}-----BEGIN EC PRIVATE KEY-----`)).toThrow("a private key");
  expect(() => parseCaFile(root.replace("MII", "AAA"))).toThrow("damaged");
  expect(() => parseCaFile("text")).toThrow("no certificate");
});
