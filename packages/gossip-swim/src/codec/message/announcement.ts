import type { CodecErrorCode } from "../../errors.ts";
import { assert } from "../../internal/assert.ts";
import {
  incarnationMax,
  metaAnnouncedBytesMax,
  nameBytesMax,
  versionsBytes,
} from "../../limits.ts";
import { noBytes } from "../bytes.ts";
import { messageTypes } from "../message-types.ts";
import type { Packer } from "../msgpack/packer.ts";
import { extendedShapeOf, type Fields } from "../msgpack/shape.ts";
import { StructReader } from "../msgpack/struct-reader.ts";
import type { AliveMessage, Announcement, StateEntry } from "../wire-messages.ts";
import { ipBytesMax, isIp, portMax } from "./fields.ts";
import { defaultVersions, readVersions } from "./versions.ts";

/**
 * The shapes of an `alive` message and of a push/pull entry. The entry calls `Node` `Name`, and
 * adds `State`.
 */
const alive = extendedShapeOf(["Incarnation", "Node", "Addr", "Port", "Meta", "Vsn"], ["Ext"]);
const entry = extendedShapeOf(
  ["Name", "Addr", "Port", "Meta", "Incarnation", "State", "Vsn"],
  ["Ext"],
);
type Field = (typeof alive | typeof entry)["sorted"][number];

/** Indexed by memberlist's numbers. */
const states: readonly StateEntry["state"][] = ["alive", "suspect", "dead", "left"];

/** Writes an `alive` message with its type byte. */
export function writeAlive(packer: Packer, { announcement }: AliveMessage): void {
  const { keys } = alive;
  packer.byte(messageTypes.alive);
  packer.map(announcement.extensions === 0 ? 6 : 7);
  writeFirst(packer, announcement);
  packer.raw(keys.Node);
  packer.text(announcement.name);
  packer.raw(keys.Port);
  packer.uint(announcement.port);
  packer.raw(keys.Vsn);
  packer.bytes(announcement.versions);
}

/** Writes a member of a state exchange. */
export function writeEntry(packer: Packer, { announcement, state }: StateEntry): void {
  const { keys } = entry;
  packer.map(announcement.extensions === 0 ? 7 : 8);
  writeFirst(packer, announcement);
  packer.raw(keys.Name);
  packer.text(announcement.name);
  packer.raw(keys.Port);
  packer.uint(announcement.port);
  packer.raw(keys.State);
  packer.uint(states.indexOf(state));
  packer.raw(keys.Vsn);
  packer.bytes(announcement.versions);
}

function writeFirst(packer: Packer, announcement: Announcement): void {
  const { ip, incarnation, meta, versions, extensions } = announcement;
  assert(isIp(ip) && versions.length === versionsBytes, "an address or versions of a wrong length");
  const { keys } = alive;
  packer.raw(keys.Addr);
  packer.bytes(ip);
  // Only this package uses the key; others ignore it.
  if (extensions > 0) {
    packer.raw(keys.Ext);
    packer.uint(extensions);
  }
  packer.raw(keys.Incarnation);
  packer.uint(incarnation);
  packer.raw(keys.Meta);
  packer.bytes(meta);
}

/** Reads an `alive` message after its type byte. Returns an error code if it is invalid. */
export function readAlive(
  bytes: Uint8Array,
  start: number,
  end: number,
): AliveMessage | CodecErrorCode {
  const read = readStruct(alive, bytes, start, end);
  return typeof read === "string" ? read : { type: "alive", announcement: read.announcement };
}

/** Reads a member of a state exchange. Returns an error code if it is invalid. */
export function readEntry(
  bytes: Uint8Array,
  start: number,
  end: number,
): StateEntry | CodecErrorCode {
  return readStruct(entry, bytes, start, end);
}

function readStruct(
  shape: Fields<Field>,
  bytes: Uint8Array,
  start: number,
  end: number,
): StateEntry | CodecErrorCode {
  const reader = new StructReader(shape, bytes, start, end);
  let name = "";
  let incarnation = 0;
  let ip = noBytes;
  let port = 0;
  let meta = noBytes;
  let versions = defaultVersions;
  let state = states[0];
  let extensions = 0;
  for (let field = reader.field(); field !== undefined; field = reader.field()) {
    switch (field) {
      case "Addr":
        ip = reader.sharedBytes(ipBytesMax);
        break;
      case "Ext":
        extensions = reader.uint(0xff);
        break;
      case "Incarnation":
        incarnation = reader.uint(incarnationMax);
        break;
      case "Meta":
        meta = reader.sharedBytes(metaAnnouncedBytesMax);
        break;
      case "Name":
      case "Node":
        name = reader.text(nameBytesMax);
        break;
      case "Port":
        port = reader.uint(portMax);
        break;
      case "State":
        state = states[reader.uint(0xff)];
        break;
      case "Vsn":
        versions = readVersions(reader);
        break;
    }
  }
  if (reader.fault !== undefined) return reader.fault;
  if (name === "" || !isIp(ip) || state === undefined) return "malformed";
  return { announcement: { name, incarnation, ip, port, meta, versions, extensions }, state };
}
