# Makes the calls of probes and scripts cheap: "endpoint health", "get" and "put".
#
# The JVM pays at each start for every recorded class, and for every jar, since libraries search them all for services. So these calls
# have their own class data and fewer jars. A call with TLS needs the usual ones.
# shellcheck disable=SC2034,SC2154 # jvm.bash sets home and java_version, and launch.bash uses the results.

# Succeeds if the arguments are such a call, and sets words to its command. In doubt it fails.
is_probe() {
  local word is_value=false
  words=""
  for word in "$@"; do
    if [[ $word == -* ]]; then
      if [[ $word == *=* || $word == --hex ]]; then is_value=false; else is_value=true; fi
    elif $is_value; then
      is_value=false
    else
      words+=" $word"
      [[ $words == " etcdctl" || ${words# etcdctl} == " endpoint" ]] || break
    fi
  done
  words=${words# etcdctl}
  [[ $words == " get" || $words == " put" || $words == " endpoint health" ]]
}

# Succeeds if a flag, a variable or an endpoint may ask for TLS. Endpoints from the DNS or from the list of members may do so, too.
may_use_tls() {
  local variable
  case " $* ${ETCDCTL_ENDPOINTS:-} ${JANGADA_ENDPOINTS:-}" in
    *https:* | *unixs:* | *" --cacert"* | *" --cert"* | *" --insecure-"* | *" --discovery-"* | *" -d"* | *" --cluster"*) return 0 ;;
  esac
  for variable in {ETCDCTL,JANGADA}_{CACERT,CERT,INSECURE_TRANSPORT,DISCOVERY_SRV}; do
    [ -z "${!variable:-}" ] || return 0
  done
  return 1
}

# Adds the options for such a call. Without TLS, it also gets the probe's class data and jars.
prepare_probe() {
  local jar
  # The call ends before most compiled code would pay off. The same holds for the classes that the JVM generates for reflection.
  options+=(-XX:CompileThresholdScaling=10 -Djdk.reflect.useNativeAccessorOnly=true)
  options+=(-Dio.netty.allocator.type=unpooled) # One request needs no pools of buffers.
  if [[ $1 != train-* ]] && may_use_tls "$@"; then return; fi
  recorded=probe
  libraries=""
  for jar in "$home"/lib/{jangada,grpc,netty,jctools,guava,failureaccess,gson,perfmark,protobuf-java,picocli,logback,slf4j,jul}-*.jar; do
    [[ ${jar##*/} == grpc-services-* ]] || libraries+=$jar:
  done
}

# Without the jars for logging, the small client does not set up a log. It leaves certificates with name constraints to the command.
prepare_quick_tls() {
  printf -v libraries '%s:' "$home"/lib/{jangada,grpc,netty,gson,protobuf-java,picocli}-*.jar
  options+=(-XX:CompileThresholdScaling=1) # The handshake's arithmetic is worth compiling.
}

# Ends the script if a small client finds all endpoints healthy. That client knows no users, no discovery and no Unix sockets.
try_quick_health() {
  local status=0
  [[ $words == " endpoint health" && -z ${ETCDCTL_USER:-}${JANGADA_USER:-}${ETCDCTL_AUTH_JWT_TOKEN:-}${JANGADA_AUTH_JWT_TOKEN:-} ]] || return 0
  [ -z "${ETCDCTL_DISCOVERY_SRV:-}${JANGADA_DISCOVERY_SRV:-}" ] || return 0
  case " $* ${ETCDCTL_ENDPOINTS:-} ${JANGADA_ENDPOINTS:-}" in
    *" --user"* | *" --auth-"* | *unix:* | *unixs:* | *" --cluster"* | *" --discovery-"* | *" -d"*) return 0 ;;
  esac
  (
    if [ "$recorded" = probe ]; then
      use_class_data health
    else
      prepare_quick_tls
      use_class_data health-tls
    fi
    run io.jangada.cli.client.QuickHealth "$@"
  ) || status=$?
  [ "$status" = 75 ] || exit "$status" # See QuickHealth.UNDECIDED.
}
