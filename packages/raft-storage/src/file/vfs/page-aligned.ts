// Declared here, because Node's types do not include it.
declare const WebAssembly: {
  readonly Memory: new (size: { readonly initial: number }) => { readonly buffer: ArrayBuffer };
};

const WASM_PAGE_BYTES = 65_536;

/**
 * Returns at least this many zero bytes in page-aligned memory, which direct writes require.
 * Nothing else in Node.js provides it. If it is not available, returns ordinary memory; the system
 * then rejects direct writes.
 */
export function pageAligned(bytes: number): Uint8Array {
  try {
    const { buffer } = new WebAssembly.Memory({ initial: Math.ceil(bytes / WASM_PAGE_BYTES) });
    return new Uint8Array(buffer);
  } catch {
    return new Uint8Array(bytes);
  }
}
