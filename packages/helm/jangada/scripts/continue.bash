#!/usr/bin/env bash
# continue DIRECTORY FLAGS...: restores a stopped member's data in its own directory, as a new cluster. The old data stays beside it.
set -euo pipefail
cd "$1"

# If only "next" exists, an earlier run was interrupted between the two renames.
if [ -e member ] || [ ! -e next/member ]; then
  snapshot=$(mktemp -d)/survivor.db
  jangada snapshot save --data-dir "$PWD" "$snapshot"
  rm -rf next
  jangada snapshot restore "$snapshot" --data-dir "$PWD/next" "${@:2}"
  old=old-$(date -u +%Y%m%dT%H%M%SZ)
  mkdir "$old"
  mv member "$old"
  sync "$old" .
  echo "The old data directory is now $PWD/$old"
fi
mv next/member .
rm -r next
sync .
