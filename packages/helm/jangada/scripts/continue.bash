#!/usr/bin/env bash
# continue DIRECTORY FLAGS...: restores a stopped member's data in its own directory, as a new cluster. The old data stays beside it.
set -euo pipefail

refuse() {
  echo "$1, and is unchanged. Check restore.fromMember, or restore a backup." >&2
  exit 1
}

[ -e "$1/member" ] || [ -e "$1/next/member" ] || refuse "$1 holds no member data"
cd "$1"

# If only "next" exists, an earlier run was interrupted between the two renames.
if [ -e member ]; then
  snapshot=$(mktemp -d)/survivor.db
  jangada snapshot save --data-dir "$PWD" "$snapshot" || refuse "$1 could not be saved"
  # A founder that missed the first election has a valid, empty state.
  status=$(jangada snapshot status "$snapshot" --write-out json)
  [[ $status != *'"revision":0,'* ]] || refuse "$1 has never held a key"
  rm -rf next
  jangada kubernetes-restore "$snapshot" --data-dir "$PWD/next" "${@:2}"
  old=old-$(date -u +%Y%m%dT%H%M%SZ)
  mkdir "$old"
  mv member "$old"
  sync "$old" .
  echo "The old data directory is now $PWD/$old"
fi
mv next/member .
rm -r next
sync .
