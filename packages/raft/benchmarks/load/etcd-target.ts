import { succeeding, type TargetLock, type WatchingTarget } from "./target.ts";
import type { IncomingHttpHeaders } from "node:http";
import { once } from "node:events";
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from "node:http2";

const PREFIX_BYTES = 5;
const STREAMS_MAX = 4_096;
/** Longer than a load lasts, so that leases need no renewal. */
const LEASE_SECONDS = 60;

/** A varint (protobuf) of a small number. */
function varint(value: number): readonly number[] {
  return value < 128 ? [value] : [(value & 127) | 128, ...varint(value >> 7)];
}

/**
 * gRPC's prefix, then fields 1 and 2 of bytes: a `PutRequest`, or a `RangeRequest` without the
 * second.
 */
export function encode(key: Uint8Array, value: Uint8Array | undefined): Uint8Array {
  const head = [0x0a, ...varint(key.byteLength)];
  const middle = value === undefined ? [] : [0x12, ...varint(value.byteLength)];
  const length = head.length + key.byteLength + middle.length + (value?.byteLength ?? 0);
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES + length);
  bytes[0] = 0;
  bytes.writeUInt32BE(length, 1);
  bytes.set(head, PREFIX_BYTES);
  let at = PREFIX_BYTES + head.length;
  bytes.set(key, at);
  at += key.byteLength;
  bytes.set(middle, at);
  if (value !== undefined) bytes.set(value, at + middle.length);
  return bytes;
}

/**
 * A connection to a member of etcd: its gRPC service over HTTP/2, with messages that are written by
 * hand, which takes less of the machine than a general gRPC library, and so leaves more of it to
 * etcd.
 */
export async function openEtcdTarget(port: number): Promise<WatchingTarget> {
  const session = connect(`http://127.0.0.1:${port}`, {
    peerMaxConcurrentStreams: STREAMS_MAX,
    settings: { initialWindowSize: 1_048_576 },
  });
  session.on("error", () => undefined);
  await new Promise<void>((resolve, reject) => {
    session.once("connect", () => {
      resolve();
    });
    session.once("error", reject);
  });
  return {
    put: (key, value, done) => {
      call(session, "/etcdserverpb.KV/Put", { message: encode(key, value), done });
    },
    get: (key, done) => {
      call(session, "/etcdserverpb.KV/Range", { message: encode(key, undefined), done });
    },
    watch: async (key, onChange) => {
      const stream = open(session, "/etcdserverpb.Watch/Watch");
      // Field 1 of a `WatchRequest` is a `WatchCreateRequest`, whose field 1 is the key.
      stream.write(encode(encode(key, undefined).subarray(PREFIX_BYTES), undefined));
      await once(stream, "data");
      stream.on("data", onChange);
    },
    openLock: (name, owner) => openLock(session, name, owner),
  };
}

/** Grants the client a lease, with which it calls etcd's lock service. */
async function openLock(
  session: ClientHttp2Session,
  name: string,
  lease: number,
): Promise<TargetLock> {
  const send = (path: string, fields: readonly number[]) => {
    const message = Buffer.of(0, 0, 0, 0, fields.length, ...fields);
    return succeeding(path, (done) => call(session, path, { message, done }));
  };
  const textField = (text: string) => [0x0a, text.length, ...Buffer.from(text)];
  const leaseField = [0x10, ...varint(lease)];
  await send("/etcdserverpb.Lease/LeaseGrant", [0x08, LEASE_SECONDS, ...leaseField]);
  return {
    acquire: () => send("/v3lockpb.Lock/Lock", [...textField(name), ...leaseField]),
    release: () => send("/v3lockpb.Lock/Unlock", textField(`${name}/${lease.toString(16)}`)),
  };
}

function open(session: ClientHttp2Session, path: string): ClientHttp2Stream {
  const headers = {
    ":method": "POST",
    ":path": path,
    "content-type": "application/grpc",
    te: "trailers",
  };
  return session.request(headers).on("error", () => undefined);
}

function call(
  session: ClientHttp2Session,
  path: string,
  { message, done }: { readonly message: Uint8Array; readonly done: (succeeded: boolean) => void },
): void {
  const stream = open(session, path);
  let succeeded = false;
  stream.on("trailers", (trailers: IncomingHttpHeaders) => {
    succeeded = trailers["grpc-status"] === "0";
  });
  stream.on("close", () => {
    done(succeeded);
  });
  stream.resume();
  stream.end(message);
}
