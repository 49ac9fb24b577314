#!/usr/bin/env bash
# Sends a backup of the whole swarm to a restic repository, and deletes old ones. README.md has the settings.
set -euo pipefail
: "${RESTIC_REPOSITORY:?}" "${BACKUP_KEY_FILE:?}"

# restic also stores a stream that breaks off. So a snapshot gets the tag `complete` only after both programs have succeeded.
forget_unfinished() {
  restic snapshots --json --tag unfinished --path /swarm.backup | jq -r '.[].id' | xargs -r restic forget --quiet
}

# A run that was killed leaves its lock. This removes only stale ones.
restic unlock --quiet
trap forget_unfinished EXIT

# restic encrypts the images and volumes itself, and stores only what has changed.
snapshot=$(
  swarm-node backup - --all --no-encrypt-data --key-file "$BACKUP_KEY_FILE" "$@" |
    restic backup --stdin --stdin-filename swarm.backup --tag unfinished --json --quiet |
    jq -er 'select(.message_type == "summary").snapshot_id'
)
restic tag --quiet --set complete "$snapshot"
restic forget --quiet --tag complete --path /swarm.backup --group-by paths --keep-daily 7 --keep-weekly 4 --keep-monthly 6 --prune
echo "The backup is complete."
