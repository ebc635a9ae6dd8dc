#!/usr/bin/env bash
# restore RELEASE FILE FLAGS...: restores FILE of the working directory. If FILE is empty, it restores the release's newest snapshot,
# provided that all its snapshots are from one cluster. backup.bash explains their names.
set -euo pipefail
shopt -s nullglob
release=$1 file=$2

if [ -z "$file" ]; then
  declare -A newest=()
  for file in "$release"_*Z.db "$release"_*Z_*.db; do
    newest[${file##*Z}]=$file
  done
  if [ ${#newest[@]} -gt 1 ]; then
    echo "The snapshots of $release are from ${#newest[@]} clusters. Set restore.file to choose one. The newest of each cluster:" >&2
    ls -lq -- "${newest[@]}" >&2
    exit 1
  fi
fi
if [ ! -f "$file" ]; then
  echo "There is no backup ${file:-of $release}. Set restore.file to one of these:" >&2
  ls -q >&2
  echo "For a continuous backup, set restore.at instead." >&2
  exit 1
fi
echo "Restoring $file"
exec jangada kubernetes-restore "./$file" "${@:3}"
