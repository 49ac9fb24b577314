/** Whether `@waggle/host-network` created this network device. A user's `wglan` is not one of them. */
export function isOwnDevice(name: string): boolean {
  return /^wgl[ex]?-/.test(name);
}
