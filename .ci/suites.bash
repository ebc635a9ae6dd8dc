# shellcheck shell=bash disable=SC2034,SC2154 # .ci/run uses these lists, and sets tested_commit.
# The suites that the gate may leave out, and the record of the last commit on which each one passed.

# The tests of these suites have the suite's name as a tag. A thorough test without such a tag always runs.
tagged_suites=(tlc program moves backups older-upgrades)
# These suites have such a tag too, and a module that only the Maven profile of that name builds.
module_suites=(packages browser)
suites=("${tagged_suites[@]}" "${module_suites[@]}" examples)

# Prints the own files of the suite $1, as patterns for git.
own_files() {
  local cli=etcd/cli/src/main/java/io/jangada/cli server=etcd/server/src/main/java/io/jangada/server
  local cli_tests=etcd/cli/src/test/java/io/jangada/cli
  case $1 in
    tlc) echo docs/spec verification/archtest/src/test/java/io/jangada/archtest/RecoverySpecTest.java ;;
    program) echo etcd/{cli,remote} docs/server/{installing,running,monitoring,slow-requests,backups,disasters,moving,security,troubleshooting}.md ;;
    moves)
      echo verification/{proof,harness} etcd/remote "$cli/internal/migrate" "$server/internal/services/StandbyService.java" "$server/apply/StandbyApplier.java" \
        etcd/cli/src/test/java/io/jangada/remote "$cli_tests/EarlierMoveIT.java"
      ;;
    backups) echo etcd/{cli,remote,bbolt} "$server/backup" docs/server/{backups,undo}.md ;;
    older-upgrades)
      echo config/releases.txt verification/build-release docs/upgrading.md "$server/apply/ApplyRules.java" \
        "$cli_tests"/{OlderUpgradesIT,RandomUpgradesIT,RandomUpgrade,NewClusterIT,DemoIT,OperatingPageIT}.java \
        "$cli_tests"/{UpgradeIT,TwoUsers,GroupsUpgradeIT,GroupsProgram}.java \
        "$cli_tests"/{MixedCluster,Release,ReleaseCache,LargeRequests,BulkKeys,Ledger,PacedLoad,Calls,Logins}.java
      ;;
    packages)
      echo packages etcd/cli/pom.xml etcd/cli/src/main/{assembly,dist} "$cli"/internal/{chart,migrate,backup,undo} docs/server/{kubeadm,moving,disasters,undo}.md \
        etcd/remote verification/build-release
      ;;
    browser) echo verification/console-test "$server/console" etcd/server/src/main/resources "$cli/demo" ;;
    examples) echo examples integrations library/bom pom.xml .ci/examples config/releases.txt ;;
  esac
}

# Prints the last commit on which the suite $1 passed, if there is one.
recorded_commit() { [ ! -e .ci/passed ] || awk -v suite="$1" '$1 == suite { print $2 }' .ci/passed; }

# Prints why the suite $1 must run. Prints nothing if the gate may leave it out.
reason_to_run() {
  local commit files changed
  commit=$(recorded_commit "$1")
  if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo ".ci/passed names no commit of this clone for it"
    return
  fi
  read -ra files < <(own_files "$1")
  if ! changed=$(git diff --name-only "$commit" -- "${files[@]}" && git ls-files --others --exclude-standard -- "${files[@]}"); then
    echo "git cannot list the changes"
  elif [ -n "$changed" ]; then
    echo "${changed%%$'\n'*} has changed since ${commit:0:8}"
  fi
}

# Prints the commit that the working tree holds. Prints nothing if the tree has other changes than the record.
clean_commit() {
  [ -n "$(git status --porcelain -- . ':!.ci/passed')" ] || git rev-parse HEAD
}

# Takes back the passes of the parts $@ on the tested commit. They are about to run again, and may fail or be interrupted.
forget_passes() {
  local part
  [ -n "$tested_commit" ] || return 0
  for part in "$@"; do
    [ "$(recorded_commit "$part")" != "$tested_commit" ] || write_record "$part" ""
  done
}

# Records that the suites among the parts $@ have passed, unless the tree has changed meanwhile.
record_passes() {
  local part
  [ -n "$tested_commit" ] && [ "$tested_commit" = "$(clean_commit)" ] || return 0
  for part in "$@"; do
    among "$part" "${suites[@]}" || continue
    write_record "$part" "$tested_commit"
    echo "run: $part has passed on ${tested_commit:0:8}; commit .ci/passed"
  done
}

# write_record SUITE COMMIT replaces the suite's line. An empty COMMIT removes it.
write_record() {
  local suite commit lines=("# For each suite of .ci/run, the last commit on which it passed. The gate writes this file.")
  for suite in "${suites[@]}"; do
    if [ "$suite" = "$1" ]; then commit=$2; else commit=$(recorded_commit "$suite"); fi
    [ -z "$commit" ] || lines+=("$suite $commit")
  done
  printf '%s\n' "${lines[@]}" >.ci/passed
}
