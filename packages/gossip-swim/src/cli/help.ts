export const HELP = `gossip-agent: joins a cluster of HashiCorp memberlist or Serf and prints its events

  gossip-agent --bind ADDRESS[:PORT] --name NAME [--join HOST[:PORT]]… [--serf] [--tag KEY=VALUE]…
               [--key BASE64 | --plaintext] [--label TEXT] [--profile local|lan|wan|memberlist]

  --bind       IP address of this machine that other members can reach, for UDP and TCP; default port 7946
  --name       name of this member, unique in the cluster
  --join       address of a member; may be repeated. Addresses that do not answer are retried
  --serf       join a Serf cluster
  --tag        a tag of this member; may be repeated
  --key        encryption key of the cluster: 16, 24 or 32 bytes in base64, as printed by 'serf keygen'
  --plaintext  run without a key beyond loopback; anyone who reaches the address can then join
  --label      name of the cluster, if it has one
  --profile    timing of failure detection; default 'lan'

Prints one line of JSON per event. The first one is about this member:
  {"event":"join","name":"b","addr":"127.0.0.3:7946","incarnation":1}
Events: join, update, suspect, refuted, failed, leave. 'by' is the member that suspects or declared the failure. 'tags' are the
member's tags, if any. With --serf also: user (an event that a member sent) and keys ('serf keys' changed the keys of this member).

To replace the tags, write a line {"tags":{"KEY":"VALUE"}} to standard input. A terminal is not read.

SIGINT or SIGTERM: leave the cluster, which takes a moment. A second signal ends the program at once.

Exit status
  0  it left the cluster
  1  it could not start, for example because the port is in use
  2  wrong arguments`;
