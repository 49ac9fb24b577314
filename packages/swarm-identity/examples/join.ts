import {
  createJoinSecret,
  createSwarmSecret,
  deriveKey,
  equalSecrets,
  formatJoinToken,
  joinKey,
  parseJoinToken,
  swarmFingerprint,
} from "@waggle/swarm-identity";

// The first manager creates the swarm and a join token.
const swarmSecret = createSwarmSecret();
const joinSecret = createJoinSecret();
const token = formatJoinToken({ fingerprint: swarmFingerprint(swarmSecret), secret: joinSecret });
console.log(`join with ${token.slice(0, 20)}…`);

// The new node and the manager now have the same key, but the new node does not know the swarm's
// secret.
const { secret } = parseJoinToken(token);
console.log(`same join key: ${equalSecrets(joinKey(secret), joinKey(joinSecret))}`);

// The manager sends the keys for the node's role over a connection that is encrypted with that key.
console.log(`key for nodes: ${deriveKey(swarmSecret, "node").length} bytes`);
