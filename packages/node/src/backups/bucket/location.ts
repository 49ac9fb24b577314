import type { BucketAccess } from "@waggle/swarm-state";
import { NodeError } from "../../base/errors.ts";

/**
 * Returns the HTTP URL of the bucket, and the prefix, which is empty or ends in a slash. Errors
 * repeat no input, because it may contain a secret.
 * @throws NodeError `invalid-argument`
 */
export function parseLocation(access: BucketAccess): { bucketUrl: string; prefix: string } {
  const { url, endpoint, region, accessKeyId, secretAccessKey } = access;
  const [, bucket, prefix = ""] =
    /^s3:\/\/(\w[\w.-]*)\/((?:\w[\w.-]*\/)*)$/.exec(url.replace(/\/?$/, "/")) ?? [];
  if (bucket === undefined) {
    throw invalid('name the bucket as s3://BUCKET/PREFIX, with letters, digits, ".", "_" and "-".');
  }
  if (!/^https?:\/\/[^\s@?#]+$/.test(endpoint) || !URL.canParse(endpoint)) {
    throw invalid("the endpoint must be an https:// or http:// URL without a password or a query.");
  }
  if (![region, accessKeyId, secretAccessKey].every((text) => /^[!-~]+$/.test(text))) {
    throw invalid(
      "the region and both parts of the credentials must be ASCII text without spaces.",
    );
  }
  return { bucketUrl: `${endpoint.replace(/\/$/, "")}/${bucket}`, prefix };
}

function invalid(message: string): NodeError {
  return new NodeError("invalid-argument", message);
}
