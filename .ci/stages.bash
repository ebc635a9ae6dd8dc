# shellcheck shell=bash disable=SC2154 # .ci/run sets left_out.
# Runs the stages of the gate, and ends the run with their seconds, also after a failure.

output=target/gate/output
stage_lines=()

begin_stages() {
  mkdir -p "${output%/*}"
  : >"$output"
  trap summarize EXIT
}

# stage NAME COMMAND... ends the run if the command fails.
stage() {
  local begun=$SECONDS status=0 verdict=
  echo "run: stage: $1"
  "${@:2}" 2>&1 | tee -a "$output" || status=$?
  [ "$status" -eq 0 ] || verdict=": FAILED"
  stage_lines+=("$(printf '%7d  %s%s' $((SECONDS - begun)) "$1" "$verdict")")
  [ "$status" -eq 0 ] || exit 1
}

# Runs Maven on a JDK 21 or later, where it need not start a compiler for each module. If it fails, prints the causes, and the last lines
# that each failed test class has logged.
maven() {
  local jdk report begun=${output%/*}/begun
  jdk=$(home=$PWD && . etcd/cli/src/main/dist/lib/find-java.bash && find_java && echo "$java_home") || return
  touch "$begun"
  JAVA_HOME=$jdk mvn -B -ntp "$@" && return
  find . -maxdepth 5 -path '*/target/*-reports/*.txt' -newer "$begun" -exec grep -lE '<<< (FAILURE|ERROR)' {} + |
    while read -r report; do
      grep -svh $'^\tat ' "${report%.txt}-output.txt" | tail -n 100 || true
      grep -v $'^\tat ' "$report" | head -n 60
    done
  return 1
}

# Reads the line that Surefire and Failsafe print for each class. A class with short and thorough tests has two, which add up.
slowest_classes() {
  sed -nE 's/^\[[A-Z]+\] Tests run: .* Time elapsed: ([0-9.,]+) s.* -- in (.*)/\1 \2/p' "$output" | tr -d , |
    LC_ALL=C awk '{ seconds[$2] += $1 } END { for (class in seconds) printf "%7.0f  %s\n", seconds[class], class }' |
    sort -rn | sed -n 1,20p
}

summarize() {
  local line
  echo
  echo "seconds  the slowest test classes; several run at a time"
  slowest_classes
  echo
  echo "seconds  stage"
  printf '%s\n' "${stage_lines[@]}"
  printf '%7d  in all\n' "$SECONDS"
  for line in "${left_out[@]}"; do
    echo "left out $line"
  done
}
