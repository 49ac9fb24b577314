import { createECDH, createHash, createPrivateKey, type KeyObject, sign } from "node:crypto";
import type { Random as Seeded } from "@waggle/simkit";
import type { Random } from "../base/platform.ts";

/** The order of the curve P-256. */
const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

/** Numbers, keys and signatures that follow from a seed. They are valid, but not secret. */
export function seededRandom(seeded: Seeded): Random {
  const bytes = (count: number): Buffer =>
    Buffer.from(Array.from({ length: count }, () => seeded.integer(256)));
  const drawPoint = (): { secret: Buffer; x: Buffer; y: Buffer } => {
    const secret = toBytes((toNumber(bytes(32)) % (ORDER - 1n)) + 1n);
    const curve = createECDH("prime256v1");
    curve.setPrivateKey(secret);
    const point = curve.getPublicKey();
    return { secret, x: point.subarray(1, 33), y: point.subarray(33) };
  };
  return {
    next: () => seeded.next(),
    bytes,
    createKey: () => {
      const { secret, x, y } = drawPoint();
      const key = { kty: "EC", crv: "P-256", d: toText(secret), x: toText(x), y: toText(y) };
      return createPrivateKey({ key, format: "jwk" });
    },
    // ECDSA needs a random number, and `node:crypto` takes none from outside.
    sign: (hash, data, key) => {
      if (key.asymmetricKeyDetails?.namedCurve !== "prime256v1") return sign(hash, data, key);
      const { secret, x } = drawPoint();
      const r = toNumber(x) % ORDER;
      const digest = toNumber(createHash(hash).update(data).digest());
      const s = (invert(toNumber(secret)) * (digest + r * secretOf(key))) % ORDER;
      const content = Buffer.concat([derInteger(r), derInteger(s)]);
      return Buffer.concat([Buffer.of(0x30, content.length), content]);
    },
  };
}

function secretOf(key: KeyObject): bigint {
  return toNumber(Buffer.from(key.export({ format: "jwk" }).d ?? "", "base64url"));
}

/** The modular inverse, by Fermat's little theorem. */
function invert(value: bigint): bigint {
  let result = 1n;
  for (let exponent = ORDER - 2n, base = value; exponent > 0n; exponent >>= 1n) {
    if ((exponent & 1n) === 1n) result = (result * base) % ORDER;
    base = (base * base) % ORDER;
  }
  return result;
}

/** Encodes a DER integer in the fewest bytes that leave the sign bit clear. */
function derInteger(value: bigint): Buffer {
  const length = Math.floor(value.toString(2).length / 8) + 1;
  return Buffer.concat([Buffer.of(0x02, length), toBytes(value, length)]);
}

function toNumber(bytes: Buffer): bigint {
  return BigInt(`0x${bytes.toString("hex")}`);
}

function toBytes(value: bigint, length = 32): Buffer {
  return Buffer.from(value.toString(16).padStart(2 * length, "0"), "hex");
}

function toText(bytes: Buffer): string {
  return bytes.toString("base64url");
}
