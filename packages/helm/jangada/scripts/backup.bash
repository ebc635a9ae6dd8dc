#!/usr/bin/env bash
# backup RELEASE KEEP: saves a snapshot into the working directory. Then deletes all but the newest KEEP snapshots of the same cluster.
# A name ends with the cluster's history ID. A cluster that began with release 0.7.0 or earlier has none, and keeps its old names.
set -euo pipefail
shopt -s nullglob
release=$1 keep=$2

rm -f -- "$release"_*.part # A killed job has left them.
history=$(jangada kubernetes-history)
ending=Z${history:+_$history}.db
file=${release}_$(date -u +%Y%m%dT%H%M%S)$ending
jangada snapshot save "$file.part"
after=$(jangada kubernetes-history)
if [ "$after" != "$history" ]; then
  echo "The cluster was replaced while the job saved its snapshot." >&2
  exit 1
fi
mv -v -- "$file.part" "$file"
sync .

own=("$release"_*"$ending")
for ((i = 0; i < ${#own[@]} - keep; i++)); do
  rm -v -- "${own[i]}"
done
for other in "$release"_*.db; do
  [[ $other == *"$ending" ]] || echo "Keeping $other, which is from another cluster. Delete it once you no longer need it."
done
