# Finds a JDK 25 or later.

# Sets java_home, its major java_version, and java_build, a text that tells it from other builds. It looks at the package's own
# runtime, then at JAVA_HOME, then at the java on the PATH, and then takes the newest under the usual folders.
find_java() {
  local candidate best="" best_version=24
  # shellcheck disable=SC2154 # The script that reads this file sets home.
  for candidate in "$home/runtime" "${JAVA_HOME:-/nonexistent}"; do
    read_java "$candidate"
    if [ "$java_version" -ge 25 ]; then return; fi
  done
  if candidate=$(command -v java); then
    read_java_behind "$candidate"
    if [ "$java_version" -ge 25 ]; then return; fi
  fi
  for candidate in /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/jdk* "${HOME:-/nonexistent}"/.sdkman/candidates/java/* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    read_java "$candidate"
    if [ "$java_version" -gt "$best_version" ]; then best=$candidate; best_version=$java_version; fi
  done
  if [ -z "$best" ]; then
    echo "jangada: needs a JDK 25 or later: install one, or set JAVA_HOME to its directory" >&2
    exit 1
  fi
  read_java "$best"
}

# Sets these variables for the JDK that the program $1 runs. If that is the shim of a version manager, only its JVM knows the folder.
read_java_behind() {
  local program settings in_settings=$'java[.]home = ([^\n]+)'
  program=$(readlink -f "$1") || program=$1
  java_version=0
  if [[ $program == */bin/java && -r ${program%/*/*}/release ]]; then
    read_java "${program%/*/*}"
  else
    settings=$(ask_java "$1" -XshowSettings:properties)
    if [[ $settings =~ $in_settings ]]; then read_java "${BASH_REMATCH[1]}"; fi
  fi
}

# Prints what the java $1 says about itself. The user's options must not run twice, and standard input belongs to the command.
ask_java() {
  JAVA_TOOL_OPTIONS="" JDK_JAVA_OPTIONS="" _JAVA_OPTIONS="" "$@" -version 2>&1 </dev/null || true
}

# Sets these variables for the folder $1. The version is 0 if the folder has no java. The release file is quicker than a JVM.
read_java() {
  local in_release='JAVA_VERSION="([0-9]+)' in_answer='version "([0-9]+)'
  java_home=$1 java_version=0 java_build=""
  [ -x "$java_home/bin/java" ] || return 0
  if [ -r "$java_home/release" ]; then
    read -r -d '' java_build <"$java_home/release" || true
  fi
  if [[ $java_build =~ $in_release ]]; then
    java_version=${BASH_REMATCH[1]}
    return
  fi
  java_build=$(ask_java "$java_home/bin/java")
  if [[ $java_build =~ $in_answer ]]; then java_version=${BASH_REMATCH[1]}; fi
}
