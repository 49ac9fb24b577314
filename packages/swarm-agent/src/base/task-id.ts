const pattern = /^[0-9A-Za-z][0-9A-Za-z_-]{0,63}$/;

/**
 * Whether an id is safe as the name of a folder. Ids come from the network; a malicious one could
 * leave the agent's directory.
 */
export function isTaskId(id: string): boolean {
  return pattern.test(id);
}
