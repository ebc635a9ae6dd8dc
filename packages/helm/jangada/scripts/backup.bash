#!/usr/bin/env bash
# backup RELEASE KEEP: saves a backup into the working directory. Then deletes all but the release's newest KEEP backups.
set -euo pipefail
shopt -s nullglob
release=$1 keep=$2

rm -f -- "$release"_*Z.db-*.part # A killed job of an earlier release has left them.
now=$(date -u +%Y%m%dT%H%M%SZ)
jangada snapshot save "${release}_$now.db"

backups=("$release"_*Z.db)
for ((i = 0; i < ${#backups[@]} - keep; i++)); do
  rm -v -- "${backups[i]}"
done
