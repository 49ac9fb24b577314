import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import { extract } from "tar-stream";
import { MachineError } from "../errors.ts";
import { NODE_BYTES_MAX } from "../limits.ts";

/** The `node` binary from a Node.js archive. */
export interface NodeJsBinary {
  readonly version: string;
  readonly architecture: string;
  /** Compressed with gzip. */
  readonly packed: Uint8Array;
}

const PROGRAM = /^(?:\.\/)?node-v(\d+\.\d+\.\d+)-linux-(\w+)[^/]*\/bin\/node$/;

/**
 * Extracts the binary from an official Node.js archive.
 * @throws if it is another kind of file, or damaged.
 */
export async function readNodeArchive(archive: Uint8Array): Promise<NodeJsBinary> {
  const entries = extract();
  entries.end(await promisify(gunzip)(archive, { maxOutputLength: NODE_BYTES_MAX }));
  for await (const entry of entries) {
    const [, version, architecture = ""] = PROGRAM.exec(entry.header.name) ?? [];
    const content = await buffer(entry as AsyncIterable<Buffer>);
    if (version !== undefined) {
      return { version, architecture, packed: await promisify(gzip)(content, { level: 3 }) };
    }
  }
  throw new MachineError("no-node-program", "it has no node-vVERSION-linux-ARCHITECTURE/bin/node");
}
