# What the tests of docs/server/moving.md share. MovingPageIT runs them in a network of their own, and in a folder with the page's blocks of code.
set -euo pipefail
trap '[ $? = 0 ] || tail -n 20 ./*.log' EXIT
ip link set lo up
export JANGADA_JAVA_OPTS=-XX:TieredStopAtLevel=1 JANGADA_COMMAND_TIMEOUT=60s JANGADA_DIAL_TIMEOUT=60s JANGADA_MAX_PAUSE=60s
export JANGADA_WAIT=3m JANGADA_SAMPLE=1s

# Prints the name of the one block that has these words, and marks it as used.
block() {
  local file
  file=$(grep -lF -- "$1" blocks/*)
  cp "$file" used/
  echo "$file"
}

step() {
  # shellcheck source=/dev/null
  . "$(block "$1")"
}

await() {
  local end=$((SECONDS + 180))
  until "$@" &>await.log; do
    ((SECONDS < end))
    sleep 0.5
  done
}

# shellcheck disable=SC2016 # These are words of the page.
forth='--endpoints $old' back='--endpoints $new'

check_and_follow() {
  step "check $forth"
  step "follow $forth"
  follower=$!
  await grep 'the hashes are equal' follow.log
}

# shellcheck disable=SC2317,SC2329 # The page calls it.
repoint_clients() {
  touch repointed
}

# If repoint_clients fails, the page's script lets the command finish, and then fails.
# shellcheck disable=SC2317,SC2329 # The page calls these functions.
switch_with_failing_repoint() (
  set +e
  jangada() { printf '%s\n' 'the target is open for writes' finished; }
  repoint_clients() { false; }
  ! step "switch $forth" &>failed.log && grep -q finished failed.log
)

switch() {
  switch_with_failing_repoint
  step "switch $forth"
  rm repointed
  wait "$follower"
}

switch_back() {
  step "switch $back"
  wait "$follower"
}
