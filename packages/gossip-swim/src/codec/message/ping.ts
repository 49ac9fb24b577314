import type { CodecErrorCode } from "../../errors.ts";
import { nameBytesMax } from "../../limits.ts";
import { noBytes } from "../bytes.ts";
import { messageTypes } from "../message-types.ts";
import type { Packer } from "../msgpack/packer.ts";
import { shapeOf } from "../msgpack/shape.ts";
import { StructReader } from "../msgpack/struct-reader.ts";
import type { IndirectPingMessage, PingMessage, PingSource } from "../wire-messages.ts";
import { ipBytesMax, isIp, portMax, sequenceMax } from "./fields.ts";

const ping = shapeOf("SeqNo", "Node", "SourceAddr", "SourcePort", "SourceNode");
const indirectPing = shapeOf(
  "SeqNo",
  "Target",
  "Port",
  "Node",
  "Nack",
  "SourceAddr",
  "SourcePort",
  "SourceNode",
);

/** Writes a ping with its type byte. */
export function writePing(packer: Packer, { sequence, target, source }: PingMessage): void {
  const { keys } = ping;
  packer.byte(messageTypes.ping);
  packer.map(2 + sourceFields(source));
  packer.raw(keys.Node);
  packer.text(target);
  packer.raw(keys.SeqNo);
  packer.uint(sequence);
  writeSource(packer, source);
}

/** Writes an indirect ping with its type byte. */
export function writeIndirectPing(packer: Packer, message: IndirectPingMessage): void {
  const { keys } = indirectPing;
  packer.byte(messageTypes.indirectPing);
  packer.map(5 + sourceFields(message.source));
  packer.raw(keys.Nack);
  packer.bool(message.wantsNack);
  packer.raw(keys.Node);
  packer.text(message.target);
  packer.raw(keys.Port);
  packer.uint(message.port);
  packer.raw(keys.SeqNo);
  packer.uint(message.sequence);
  writeSource(packer, message.source);
  packer.raw(keys.Target);
  packer.bytes(message.ip);
}

/** Counts the source fields to write. Like Go, it omits empty ones. */
function sourceFields(source: PingSource | undefined): number {
  if (source === undefined) return 0;
  return source.name === "" ? 2 : 3;
}

function writeSource(packer: Packer, source: PingSource | undefined): void {
  if (source === undefined) return;
  const { keys } = ping;
  packer.raw(keys.SourceAddr);
  packer.bytes(source.ip);
  if (source.name !== "") {
    packer.raw(keys.SourceNode);
    packer.text(source.name);
  }
  packer.raw(keys.SourcePort);
  packer.uint(source.port);
}

/** Reads a ping after its type byte. Returns an error code if it is invalid. */
export function readPing(
  bytes: Uint8Array,
  start: number,
  end: number,
): PingMessage | CodecErrorCode {
  const reader = new StructReader(ping, bytes, start, end);
  let sequence = 0;
  let target = "";
  let name = "";
  let ip = noBytes;
  let port = 0;
  for (let field = reader.field(); field !== undefined; field = reader.field()) {
    switch (field) {
      case "Node":
        target = reader.text(nameBytesMax);
        break;
      case "SeqNo":
        sequence = reader.uint(sequenceMax);
        break;
      case "SourceAddr":
        ip = reader.sharedBytes(ipBytesMax);
        break;
      case "SourceNode":
        name = reader.text(nameBytesMax);
        break;
      case "SourcePort":
        port = reader.uint(portMax);
        break;
    }
  }
  if (reader.fault !== undefined) return reader.fault;
  if (ip.length > 0 && !isIp(ip)) return "malformed";
  return { type: "ping", sequence, target, source: sourceOf(name, ip, port) };
}

/** Reads an indirect ping after its type byte. Returns an error code if it is invalid. */
export function readIndirectPing(
  bytes: Uint8Array,
  start: number,
  end: number,
): IndirectPingMessage | CodecErrorCode {
  const reader = new StructReader(indirectPing, bytes, start, end);
  let sequence = 0;
  let target = "";
  let ip = noBytes;
  let port = 0;
  let wantsNack = false;
  let sourceName = "";
  let sourceIp = noBytes;
  let sourcePort = 0;
  for (let field = reader.field(); field !== undefined; field = reader.field()) {
    switch (field) {
      case "Nack":
        wantsNack = reader.bool();
        break;
      case "Node":
        target = reader.text(nameBytesMax);
        break;
      case "Port":
        port = reader.uint(portMax);
        break;
      case "SeqNo":
        sequence = reader.uint(sequenceMax);
        break;
      case "SourceAddr":
        sourceIp = reader.sharedBytes(ipBytesMax);
        break;
      case "SourceNode":
        sourceName = reader.text(nameBytesMax);
        break;
      case "SourcePort":
        sourcePort = reader.uint(portMax);
        break;
      case "Target":
        ip = reader.sharedBytes(ipBytesMax);
        break;
    }
  }
  if (reader.fault !== undefined) return reader.fault;
  if (!isIp(ip) || (sourceIp.length > 0 && !isIp(sourceIp))) return "malformed";
  const source = sourceOf(sourceName, sourceIp, sourcePort);
  return { type: "indirect-ping", sequence, target, ip, port, wantsNack, source };
}

/**
 * Builds the reply address of a ping. If the IP or the port is missing, the response goes to the
 * packet's source instead.
 */
function sourceOf(name: string, ip: Uint8Array, port: number): PingSource | undefined {
  return ip.length > 0 && port > 0 ? { name, ip, port } : undefined;
}
