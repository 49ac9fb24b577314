#!/usr/bin/env bash
# Restores the last complete backup, or the snapshot in $SNAPSHOT. The arguments are options of `swarm-node restore`.
set -euo pipefail
: "${RESTIC_REPOSITORY:?}" "${BACKUP_KEY_FILE:?}"

restic dump --tag complete --path /swarm.backup "${SNAPSHOT:-latest}" /swarm.backup |
  swarm-node restore - --key-file "$BACKUP_KEY_FILE" "$@"
