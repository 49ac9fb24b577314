/** Formats a time, such as `2027-01-15 08:01:30 UTC`. */
export function exactTimeText(unixMs: number): string {
  // eslint-disable-next-line no-restricted-globals -- it formats a given time, and reads no clock
  return `${new Date(unixMs).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}
