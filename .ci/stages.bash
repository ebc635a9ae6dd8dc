# shellcheck shell=bash
# Runs the stages of .ci/run, and ends the run with their times, also after a failure.

output=target/gate/output
# The module stopwatch adds a line for each test class: elapsed seconds, CPU seconds, name.
class_times=$PWD/target/gate/classes.tsv
stage_times=target/gate/stages.tsv
# The reports of the last run of Maven are newer than this file.
maven_begun=target/gate/begun

begin_stages() {
  mkdir -p "${output%/*}"
  tee "$output" "$class_times" "$stage_times" </dev/null
  trap summarize EXIT
  trap 'exit 130' INT # Maven handles Ctrl-C itself, so bash would go on to the next suite.
}

# stage NAME COMMAND... returns 1 if the command fails.
stage() {
  local begun=$SECONDS busy verdict=''
  busy=$(busy_seconds)
  echo "run: stage: $1" | tee -a "$output"
  "${@:2}" 2>&1 | tee -a "$output" || verdict=": FAILED"
  printf '%d\t%d\t%s\n' $((SECONDS - begun)) $(($(busy_seconds) - busy)) "$1$verdict" >>"$stage_times"
  [ -z "$verdict" ]
}

# The CPU time of the whole machine, from proc_stat(5). The shell's own count would miss the processes that nobody awaits.
busy_seconds() {
  awk '{ print int(($2 + $3 + $4 + $7 + $8) / 100); exit }' /proc/stat 2>/dev/null || echo 0
}

# Runs Maven and its shared compiler on a JDK 25 or later. If it fails, prints the causes, and the last lines
# that each failed test class has logged.
maven() {
  local jdk report
  jdk=$(home=$PWD && . etcd/cli/src/main/dist/lib/find-java.bash && find_java && echo "$java_home") || return
  touch "$maven_begun"
  # If a module has no test to run, Failsafe reports the failures of an earlier run again.
  find . -maxdepth 5 -name failsafe-summary.xml -delete
  JAVA_HOME=$jdk PATH=$jdk/bin:$PATH mvn -B -ntp -Pshared-javac "$@" && return
  find . -maxdepth 5 -path '*/target/*-reports/*.txt' -newer "$maven_begun" -exec grep -lE '<<< (FAILURE|ERROR)' {} + |
    while read -r report; do
      grep -svh $'^\tat ' "${report%.txt}-output.txt" | tail -n 100 || true
      grep -v $'^\tat ' "$report" | head -n 60
    done
  return 1
}

# print_times CPUS reads lines of elapsed seconds, CPU seconds and a name. It adds the seconds that remain if the work had that many CPUs.
print_times() {
  LC_ALL=C awk -F '\t' -v cpus="$1" '{ waiting = $1 - $2 / cpus; printf "%7.0f %7.0f %7.0f  %s\n", $1, $2, (waiting > 0 ? waiting : 0), $3 }'
}

summarize() {
  sed -n '/^Tests that skipped themselves: [1-9]/,/^\[/{/^\[/!p}' "$output"
  if [ -s "$class_times" ]; then
    printf '\nelapsed     CPU waiting  the slowest test classes, in seconds; %s has all\n' "${class_times#"$PWD"/}"
    LC_ALL=C sort -rn "$class_times" | sed -n 1,20p | print_times 1
  fi
  printf '\nelapsed     CPU waiting  stage\n'
  LC_ALL=C awk -F '\t' '{ print; elapsed += $1; cpu += $2 } END { print elapsed "\t" cpu "\tin all" }' "$stage_times" |
    print_times "$(getconf _NPROCESSORS_ONLN)"
}
