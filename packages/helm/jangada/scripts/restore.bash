#!/usr/bin/env bash
# restore RELEASE FILE FLAGS...: restores FILE of the working directory. If FILE is empty, it restores the release's newest backup.
set -euo pipefail
shopt -s nullglob
release=$1 file=$2

backups=("$release"_*Z.db)
if [ -z "$file" ] && [ ${#backups[@]} -gt 0 ]; then
  file=${backups[-1]}
fi
if [ ! -f "$file" ]; then
  echo "There is no backup ${file:-of $release}. Set restore.file to one of these:" >&2
  ls -q >&2
  echo "For a continuous backup, set restore.at instead." >&2
  exit 1
fi
echo "Restoring $file"
exec jangada snapshot restore "./$file" "${@:3}"
