# Chooses the JVM's options for the jangada command in "$@", and runs it. The scripts in bin read this file.
#
# A probe pays for each process that these scripts start. So they use the shell's own commands, and only those of bash 3.2, as on macOS.
home=${BASH_SOURCE[0]%/lib/*}

# The Debian package runs from a copy of its files, which an upgrade leaves alone: see its postinst.
if [[ -L $home/current && -d $home/copies ]]; then
  # shellcheck source=/dev/null
  . "$(readlink -f "$home/current")/lib/launch.bash"
fi

# These commands belong to jangada-proof. If it is neither here nor on the PATH, the program below says how to get it.
command=${1:-}
[ "$command" != help ] || command=${2:-}
case "$command" in
  simulate | torture | conformance | check-history)
    if proof=$(PATH="$home/bin:$PATH" command -v jangada-proof); then
      JANGADA_JAVA_OPTS="-Djangada.program=jangada ${JANGADA_JAVA_OPTS:-}" exec "$proof" "$@"
    fi
    ;;
esac

# Commands in a member's container inherit its variables, but must not take its JMX port, its log files or its heap size.
if [[ ${1:-} == server && ! $* =~ ^server\ (--?version|--?help|-h)$ ]]; then
  JANGADA_JAVA_OPTS+=${JANGADA_SERVER_JAVA_OPTS:+ $JANGADA_SERVER_JAVA_OPTS}
fi

# shellcheck source=etcd/cli/src/main/dist/lib/jvm.bash
. "$home/lib/jvm.bash"
# shellcheck source=etcd/cli/src/main/dist/lib/probe.bash
. "$home/lib/probe.bash"

if [ "$*" = "server --version" ]; then
  # With the usual options and class data, the JVM would take over twice as long.
  options=(-XX:-UsePerfData "${output_options[@]}")
  size_for_command
  printf -v libraries '%s:' "$home"/lib/jangada-cli-*.jar "$home/lib/*"
  run io.jangada.cli.internal.server.VersionLines
fi

command=${1:-}
if [[ $command == -* && " $* " == *" bench "* ]]; then # Flags may stand before it.
  command=bench
elif [[ $command == -* && " $* " == *" migrate "* ]]; then
  command=migrate
elif [[ $command == -* && " $* " == *" backup "* ]]; then
  command=backup
elif [[ $command == -* && " $* " == *" undo "* ]]; then
  command=undo
fi
case "$command" in
  server | snapshot | etcdutl | train | bench | migrate | backup | undo)
    recorded=server
    options+=("${server_options[@]}")
    size_for_server
    ;;
  *)
    recorded=client
    options+=("${client_options[@]}")
    size_for_command
    if [[ $command == train-probe || $command == train-health* ]] || is_probe "$@"; then prepare_probe "$@"; fi
    ;;
esac

if [ "$command" = train ]; then
  train "$@"
  exit
elif [ "$command" = train-probe ]; then
  record_class_data "$recorded" io.jangada.cli.TrainProbe
  exit
elif [ "$command" = train-health ]; then
  record_class_data health io.jangada.cli.client.QuickHealth etcdctl endpoint health --command-timeout=1h
  exit
elif [ "$command" = train-health-tls ]; then
  prepare_quick_tls
  record_class_data health-tls io.jangada.cli.client.QuickHealth etcdctl endpoint health --command-timeout=1h "${@:2}"
  exit
elif [[ $command == train* ]]; then
  record_class_data "$recorded" io.jangada.cli.Main "$@"
  exit
fi
if [ "$recorded" != server ]; then try_quick_health "$@"; fi
use_class_data "$recorded"
# Members never get the S3 client. The class data stay valid, because these jars come last.
if [[ $command != server && $* == *s3://* ]]; then libraries+="$home/lib/s3/*"; fi
# These signals end a JVM, but etcd ignores them. The JVM inherits ignored signals from this shell. Client commands keep the default,
# because the programs that they run would inherit the setting too.
if [ "$command" = server ]; then
  trap '' USR1 ALRM VTALRM PROF IO
  if [[ $OSTYPE == linux* ]]; then trap '' PWR; fi # macOS and FreeBSD lack this signal.
  options+=(-Xlog:async) # The JVM's own log must not wait for a full pipe either.
  if [[ ${options[*]} == *-XX:AOTCache=* ]]; then options+=("${trained_member_options[@]}"); fi
fi
run io.jangada.cli.Main "$@"
