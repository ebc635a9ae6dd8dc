# Reads the user's options for the JVM, so that they win over ours.
#
# The order of options is not enough for that. The JVM reads JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS before our command line, and it
# refuses some pairs in any order: two collectors, or an initial heap above the largest. So each option has a kind, and we leave out
# ours of each kind that the user has set.

# The user's options, one on a line as KIND=VALUE. The last one of a kind counts.
user_options=$'\n'

# Reads all places where the JVM finds options, in the JVM's order (HotSpot: Arguments::parse_vm_init_args).
read_user_options() {
  local comes_before_ours=true
  read_options "${JAVA_TOOL_OPTIONS:-}"
  read_options "${JDK_JAVA_OPTIONS:-}"
  comes_before_ours=false
  read_options "${JANGADA_JAVA_OPTS:-}"
  read_options "${_JAVA_OPTIONS:-}"
}

# Succeeds if the user has set an option of the kind $1, and sets value. A switch has the value + or -.
user_has() {
  local last=".*"$'\n'"${1//./[.]}=([^"$'\n'"]*)"
  [[ $user_options == *$'\n'"$1="* && $user_options =~ $last ]] && value=${BASH_REMATCH[1]}
}

# Removes the option $1, with its value, from the variables that the JVM reads. Files with options stay as they are.
drop_user_option() {
  local name LC_ALL=C word="^(.*[[:space:]])?[\"']?$1=[^[:space:]]*(.*)$"
  for name in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS JANGADA_JAVA_OPTS _JAVA_OPTIONS; do
    while [[ ${!name:-} =~ $word ]]; do export "$name=${BASH_REMATCH[1]}${BASH_REMATCH[2]}"; done
  done
}

# Removes from options those that would override the user's.
yield_to_user() {
  local option kind value kept=()
  [ "$user_options" != $'\n' ] || return 0
  for option in "${options[@]}"; do
    classify "$option"
    case "$kind" in
      -Djava.library.path) if user_has "$kind"; then option="$kind=$value:${option#*=}"; fi ;;
      UnlockDiagnosticVMOptions | other) ;;
      *) if user_has "$kind"; then continue; fi ;;
    esac
    kept+=("$option")
  done
  options=("${kept[@]}")
}

# Sets kind and value for the option $1. The kind is the name of the JVM's flag, unless several flags decide the same thing.
classify() {
  case "$1" in
    -XX:+UseSerialGC | -XX:+UseParallelGC | -XX:+UseG1GC | -XX:+UseZGC | -XX:+UseShenandoahGC | -XX:+UseEpsilonGC | -XX:+AggressiveHeap)
      kind=collector value=${1#-XX:+} ;;
    # The JVM refuses an AOT cache beside any -Xshare, even the default.
    -Xshare:* | -XX:SharedArchiveFile=* | -XX:SharedClassListFile=* | -XX:DumpLoadedClassList=* | -XX:ArchiveClassesAtExit=* | \
      -XX:+AutoCreateSharedArchive | -XX:+RecordDynamicDumpInfo | -XX:AOTCache=* | -XX:AOTCacheOutput=* | -XX:AOTConfiguration=* | \
      -XX:AOTMode=off | -XX:AOTMode=record | -XX:AOTMode=create)
      kind=class-data value=$1 ;;
    -Xlog:aot\*=off* | -Xlog:cds\*=off* | -Xlog:async*) kind=other value="" ;;
    -XX:+DisplayVMOutputToStd*) kind=output value=$1 ;;
    -Xlog:*:stderr*) kind=log-to-stderr value=$1 ;;
    -Xlog:*:stdout* | -Xlog:*::*) kind=log value=$1 ;;
    -Xlog:*:* | -Xloggc:*) kind=other value="" ;; # A file.
    -Xlog | -Xlog:* | -verbose | -verbose:*) kind=log value=$1 ;;
    -Xmx*) kind=MaxHeapSize value=${1#-Xmx} ;;
    -Xms*) kind=InitialHeapSize value=${1#-Xms} ;;
    -Xmn*) kind=young value=${1#-Xmn} ;;
    -Xss*) kind=ThreadStackSize value=${1#-Xss} ;;
    -XX:MinHeapSize=*) kind=InitialHeapSize value=${1#*=} ;;
    -XX:NewSize=* | -XX:MaxNewSize=*) kind=young value=${1#*=} ;;
    -XX:[+-]*) kind=${1:5} value=${1:4:1} ;;
    -XX:*=*) kind=${1%%=*} kind=${kind#-XX:} value=${1#*=} ;;
    -D* | --sun-misc-unsafe-memory-access=*) kind=${1%%=*} value=${1#*=} ;;
    *) kind=other value="" ;;
  esac
}

# Reads the options in the text $1, and puts $2 before each. Quotes keep spaces, and a comment runs from # to the end of its line.
read_options() {
  [ -n "$1" ] || return 0
  local text=$1 word LC_ALL=C # The text may have any encoding.
  local next="^[[:space:]]*(#[^"$'\n'"]*|([^[:space:]\"']|\"[^\"]*\"|'[^']*')+)"
  while [[ $text =~ $next ]]; do
    word=${BASH_REMATCH[1]}
    text=${text:${#BASH_REMATCH[0]}}
    [[ $word == \#* ]] || read_option "${2:-}${word//[\"\']/}"
  done
}

read_option() {
  local kind value
  case "$1" in
    @*) read_option_file "${1#@}" ;;
    -XX:VMOptionsFile=*) read_option_file "${1#*=}" ;;
    -XX:Flags=*) read_option_file "${1#*=}" -XX: ;;
    *)
      classify "$1"
      # Options for the log add up, so later ones need nothing from us.
      if [[ $kind != log* ]] || $comes_before_ours; then user_options+="$kind=$value"$'\n'; fi
      ;;
  esac
}

# The JVM reports a file that is missing, or that names itself. A pipe would be empty after we have read it.
read_option_file() {
  local text=""
  [[ -f $1 && -r $1 && ${#FUNCNAME[@]} -lt 16 ]] || return 0
  read -r -d '' text <"$1" || true
  read_options "$text" "${2:-}"
}
