/** `2027-01-15 08:01:30 UTC` */
export function exactTimeText(unixMs: number): string {
  return `${new Date(unixMs).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}
