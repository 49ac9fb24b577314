/**
 * Whether the value is a Uint8Array or a Buffer. `instanceof` would refuse arrays from another
 * realm, such as a test runner's VM context.
 */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === "Uint8Array";
}
