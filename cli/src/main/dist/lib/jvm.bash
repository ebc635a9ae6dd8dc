# Runs Java programs on a JDK 21 or later that it finds by itself. The scripts in bin read it, after they have set home to the
# folder of the distribution.

# Prints the major version of the java at $1, or nothing. The release file is read first: it is quicker than a JVM.
major() {
  local version=""
  [ -x "$1/bin/java" ] || return 0
  if [ -r "$1/release" ]; then
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")
  fi
  if [ -z "$version" ]; then
    version=$("$1/bin/java" -version 2>&1 | sed -n 's/.*version "\([0-9]*\).*/\1/p' | head -n 1)
  fi
  echo "$version"
}

# The package's own runtime, then JAVA_HOME, then the java on the PATH, then the newest under the usual folders.
find_java() {
  local candidate version best="" best_version=20
  # shellcheck disable=SC2154 # The script that reads this file sets home.
  for candidate in "$home/runtime" "${JAVA_HOME:-/nonexistent}"; do
    [ -d "$candidate" ] || continue
    version=$(major "$candidate")
    if [ "${version:-0}" -ge 21 ]; then java_home=$candidate; java_version=$version; return; fi
  done
  if candidate=$(command -v java); then
    candidate=$(dirname "$(dirname "$(readlink -f "$candidate")")")
    version=$(major "$candidate")
    if [ "${version:-0}" -ge 21 ]; then java_home=$candidate; java_version=$version; return; fi
  fi
  for candidate in /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/jdk* "${HOME:-/nonexistent}"/.sdkman/candidates/java/* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    [ -d "$candidate" ] || continue
    version=$(major "$candidate")
    if [ "${version:-0}" -gt "$best_version" ]; then best=$candidate; best_version=$version; fi
  done
  if [ -z "$best" ]; then
    echo "jangada: needs a JDK 21 or later: install one, or set JAVA_HOME to it" >&2
    exit 1
  fi
  java_home=$best
  java_version=$best_version
}

# Starts with the class data of $1 (server or client), if they are recorded.
use_class_data() {
  local archive="$home/lib/$1-$java_version"
  if [ -e "$archive.aot" ]; then
    # The JVM would move the cache to an address by chance, which takes it 0.2 s, for nobody to know where its classes are.
    options+=(-XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0)
    # A cache of other jars is left alone by the JVM, and nobody is told.
    options+=("-XX:AOTCache=$archive.aot" -Xlog:disable -Xlog:all=error:stderr "-Xlog:aot*=off:stderr")
  elif [ -e "$archive.jsa" ]; then
    options+=("-XX:SharedArchiveFile=$archive.jsa" -Xlog:disable -Xlog:all=error:stderr "-Xlog:cds*=off:stderr")
  fi
}

# Runs the class $1 with the other arguments; the JVM takes the place of this shell.
run() {
  # shellcheck disable=SC2086 # JANGADA_JAVA_OPTS holds several words on purpose.
  exec "$java_home/bin/java" "${options[@]}" ${JANGADA_JAVA_OPTS:-} -cp "${libraries%:}" "$@"
}

find_java
# The JVM reads arguments, variables and names of files by the locale. A service has none, and its paths may have any letters.
locale=${LC_ALL:-}
export LC_ALL=C.UTF-8
options=(
  -Xmx1g -XX:+UseSerialGC -Xss512k
  -XX:+ExitOnOutOfMemoryError -XX:-UsePerfData -Dio.netty.leakDetection.level=disabled
  -Dio.netty.jfr.enabled=false # Its first event would have the JVM set up those of Flight Recorder.
  "-Djangada.home=$home" "-Djangada.locale=$locale" "-Djava.library.path=$home/lib/native"
)
# For programs that run for long. Inlining kept shallow: the code is as fast, and is there after half the time and half the CPU.
server_options=(-XX:MaxInlineLevel=3 -XX:FreqInlineSize=60 -XX:InlineSmallCode=500)
# The quick compiler inlines less and ends sooner. Methods that only the start needs do not reach the optimizing compiler.
server_options+=(-XX:C1MaxInlineSize=10 -XX:Tier2InvokeNotifyFreqLog=13)
# The young generation begins small, and grows with the rest of the heap.
server_options+=(-Xms96m -XX:NewSize=20m -XX:NewRatio=4)
huge_pages=/sys/kernel/mm/transparent_hugepage/enabled
if [[ -r $huge_pages && $(<"$huge_pages") == *"[madvise]"* ]]; then # The kernel gives them only to those who ask.
  server_options+=(-XX:+UseTransparentHugePages)
fi
if [ "$java_version" -ge 24 ]; then
  options+=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
fi
if [ "$java_version" -ge 25 ]; then
  options+=(-XX:+UseCompactObjectHeaders)
fi
if [ -t 1 ]; then
  options+=(-Djangada.terminal=true)
fi
if [ -t 2 ]; then
  options+=(-Djangada.terminal.err=true)
fi
libraries=$(printf "%s:" "$home"/lib/*.jar)
# RocksDB would start a process to find out which C library there is, unless it is told.
if [ -z "${ROCKSDB_MUSL_LIBC:-}" ] && ! compgen -G "/lib/ld-musl-*" >/dev/null; then
  export ROCKSDB_MUSL_LIBC=false
fi
# glibc keeps the memory that RocksDB and the compilers have freed, until it is told to give it back.
if [[ $java_version -ge 25 && $OSTYPE == linux-gnu* && ${ROCKSDB_MUSL_LIBC:-} == false ]]; then
  server_options+=(-XX:TrimNativeHeapInterval=5000)
fi
