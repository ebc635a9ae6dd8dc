# The names and helpers that the scripts share, inside and outside the cluster.
# shellcheck disable=SC2034 # The scripts that read this file use the variables.
# shellcheck source=verification/platforms/common.bash
. "${root:?}/verification/platforms/common.bash"

nodes=(node1 node2)
version=$(sed -n 's|^  <version>\(.*\)<.*|\1|p' "$root/pom.xml")
# These releases get an image: the last one, and 0.5.0, which needs a reinstallation and whose chart can make a split brain.
releases=(0.5.0 "$(awk 'END { print $3 }' "$root/config/releases.txt")")
built=$root/packages/target/quick
archive=$built/jangada-$version-image-amd64.tar
# With this prefix, a pull can reach only the node's own loopback interface.
registry=localhost:5000

# await DESCRIPTION COMMAND...: retries COMMAND until it succeeds.
await() {
  local deadline=$((SECONDS + 600)) output
  until output=$("${@:2}" 2>&1); do
    [ "$SECONDS" -lt "$deadline" ] || fail "waited 10 minutes for $1: $output"
    sleep 2
  done
}
