/** Whether the value is a Uint8Array or a Buffer. `instanceof` would refuse those of another realm, as test runners have. */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === "Uint8Array";
}
