# The options with which the JVM runs our programs. A script reads this file after it has set home to the folder of the distribution.
# It then adds to options, and calls run.
# shellcheck disable=SC2034,SC2154 # That script sets home, and uses the lists of options.

# shellcheck source=etcd/cli/src/main/dist/lib/find-java.bash
. "${BASH_SOURCE[0]%/*}/find-java.bash"
# shellcheck source=etcd/cli/src/main/dist/lib/user-options.bash
. "${BASH_SOURCE[0]%/*}/user-options.bash"
# shellcheck source=etcd/cli/src/main/dist/lib/memory.bash
. "${BASH_SOURCE[0]%/*}/memory.bash"
# shellcheck source=etcd/cli/src/main/dist/lib/class-data.bash
. "${BASH_SOURCE[0]%/*}/class-data.bash"

# Runs the class $1 with the other arguments; the JVM takes the place of this shell.
run() {
  local name=$java_home/bin/java
  yield_to_user
  # On Linux, java finds its JDK under any name (libjli: SetExecname).
  if [[ -n ${jangada_process_name:-} && $OSTYPE == linux* ]]; then
    name=$jangada_process_name
    options+=("-Djangada.process=$name")
    # Some tools read only 4 KiB of a command line. Behind the list of jars, they would not see the member's flags.
    export CLASSPATH=${libraries%:}
  else
    set -- -cp "${libraries%:}" "$@"
  fi
  # shellcheck disable=SC2086 # JANGADA_JAVA_OPTS holds several words on purpose.
  exec -a "$name" "$java_home/bin/java" "${options[@]}" ${JANGADA_JAVA_OPTS:-} "$@"
}

find_java
read_user_options
read_budget
# The JVM reads arguments, variables and names of files by the locale. A service has none, and its paths may have any letters.
locale=${LC_ALL:-}
export LC_ALL=C.UTF-8
# By default, the JVM writes its warnings and errors to standard output, where a script would take them for a value.
output_options=(-XX:+DisplayVMOutputToStderr -Xlog:all=off:stdout -Xlog:all=warning:stderr)
options=(
  "${output_options[@]}" -Xss512k -XX:+ExitOnOutOfMemoryError -XX:-UsePerfData -Dio.netty.leakDetection.level=disabled
  -Dio.netty.jfr.enabled=false # Netty's first event would make the JVM initialize Flight Recorder.
  "-Djangada.home=$home" "-Djangada.locale=$locale" "-Djava.library.path=$home/lib/native"
)
# A member has one certificate, and so no use for the name that a client asks for (SNI). The JDK would refuse names such as stack_etcd.
options+=(-Djdk.tls.server.disableExtensions=server_name)
# Certificate files often end with a bundle of CAs. Go accepts 256 KiB of certificates; the JDK stops at 8 or 10, and at 32 KiB.
options+=(-Djdk.tls.maxCertificateChainLength=1000 -Djdk.tls.maxHandshakeMessageSize=262144)
# The JDK would put both chains into a session ticket, and fail the connection beyond 64 KiB. A session lasts only a second anyway.
options+=(-Djdk.tls.server.enableSessionTicketExtension=false -Djdk.tls.server.newSessionTicketCount=0)
# For programs that run for long. Inlining only small methods shortens the warm-up: with the JVM's default limits, a new cluster does half
# as many puts. At a depth of only 3, even constructors stay calls, and a warm put costs a tenth more.
# Do not add AOTCompileEagerly: compiling all recorded methods at the start takes the processors from the first requests.
server_options=(-XX:MaxInlineLevel=9 -XX:FreqInlineSize=60 -XX:InlineSmallCode=500)
# The quick compiler inlines less and ends sooner. Methods that only the start needs do not reach the optimizing compiler.
# A higher notification level makes the start cheaper, but the warm-up longer.
server_options+=(-XX:C1MaxInlineSize=10 -XX:Tier2InvokeNotifyFreqLog=13)
# Only the optimizing compiler uses the processor's instructions for AES-GCM, which are 40 times as fast. TLS calls these methods once for
# each record. So with the usual thresholds, the first 50 MB of large messages would hold up the event loops, and the heartbeats with them.
server_options+=(-XX:CompileCommand=quiet
  "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider."{GHASH::update,GHASH::processBlocksDirect,CounterMode::crypt}",0.01")
# With recorded profiles, the JVM compiles a method as soon as it checks the method's counters (HotSpot 25:
# CompilationPolicy::trained_transition). So a start would optimize each loop that reads a jar or a certificate. These options check less
# often. Do not raise the last one: the first requests would stay in the interpreter, and cost what the start has saved.
trained_member_options=(-XX:Tier0BackedgeNotifyFreqLog=13 -XX:Tier2BackedgeNotifyFreqLog=18 -XX:Tier0InvokeNotifyFreqLog=8)
# A client command or a demo ends before the optimizing compiler would save more time than it takes.
client_options=(-XX:TieredStopAtLevel=1)
# With recorded profiles, the JVM would compile each method that the training has used often, however seldom this command uses it.
client_options+=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining)
options+=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+UseCompactObjectHeaders)
if [ "$java_version" = 25 ]; then
  # A method that the training only saw inlined would be interpreted 20,000 times (HotSpot 25: CompilationPolicy::transition_from_none).
  server_options+=(-XX:+UnlockDiagnosticVMOptions -XX:Tier0ProfileDelayFactor=1)
  # The thread that frees unused monitors would wake four times a second, and find nothing to do.
  server_options+=(-XX:AsyncDeflationInterval=5000)
fi
if [ -t 1 ]; then
  options+=(-Djangada.terminal=true)
fi
if [ -t 2 ]; then
  options+=(-Djangada.terminal.err=true)
fi
printf -v libraries "%s:" "$home"/lib/*.jar
# RocksDB would start a process to find out which C library there is, unless it is told.
if [ -z "${ROCKSDB_MUSL_LIBC:-}" ] && ! compgen -G "/lib/ld-musl-*" >/dev/null; then
  export ROCKSDB_MUSL_LIBC=false
fi
# glibc keeps the memory that RocksDB and the compilers have freed, until it is told to give it back.
if [[ $OSTYPE == linux-gnu* && ${ROCKSDB_MUSL_LIBC:-} == false ]]; then
  server_options+=(-XX:TrimNativeHeapInterval=5000)
fi
