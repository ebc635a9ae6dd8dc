# Starts, enters and stops the cluster's namespaces. All processes, mounts and interfaces disappear with the cluster's PID 1.
: "${here:?}" "${cache:?}" "${work:?}" "${logs:?}" "${registry:?}"
# shellcheck source=verification/kubernetes/cluster/confinement.bash
. "$here/cluster/confinement.bash"

# Takes the directory $work, and removes what a killed run has left. The cluster inherits the lock.
claim_cluster() {
  mkdir -p "$cache"
  exec 9>"$work.lock"
  flock --nonblock 9 || fail "another cluster is using $work"
  require_cgroups
  [ -d /proc/sys/net/bridge ] || fail "the nodes need the kernel module br_netfilter"
  stop_cluster
  rm -rf "$logs"
  trap clean_up EXIT
}

clean_up() {
  local children
  trap '' HUP INT TERM
  children=$(jobs -p)
  disown -a # Otherwise Bash reports each killed child.
  xargs -r kill -KILL <<<"$children" 2>/dev/null || true
  stop_cluster
}

# start_cluster WRAPPER...: the wrapper decides whether the cluster outlives this script.
start_cluster() {
  mkdir -p "$work" "$logs"
  : >"$logs/results"
  create_cgroups
  "$@" unshare --net --mount --pid --kill-child "$here/cluster/init" </dev/null >"$logs/cluster.log" 2>&1 &
  until [ -e "$work/ready" ]; do
    kill -0 $! 2>/dev/null || fail "the nodes did not start: $(tail -n 5 "$logs/cluster.log")"
    sleep 1
  done
}

# Prints the ID of the cluster's first process. The start time tells that process from a later one with the same ID.
cluster_pid() {
  local pid started
  read -r pid started <"$work/pid" && [ "$(cut -d ' ' -f 22 "/proc/$pid/stat")" = "$started" ] && echo "$pid"
} 2>/dev/null

inside() {
  local pid
  pid=$(cluster_pid) || fail "no cluster is running: start one with verification/kubernetes/run up"
  nsenter --target "$pid" --net --mount --pid env -C "$PWD" --unset={http_proxy,https_proxy,HTTP_PROXY,HTTPS_PROXY} \
    "KUBECONFIG=$work/kubeconfig" "KUBECACHEDIR=$work/kubectl" HELM_{CACHE,CONFIG,DATA}_HOME="$work/helm" \
    "JANGADA_TEST_IMAGE=$registry/jangada" "JANGADA_TEST_RESULTS=$logs/results" "$@"
}

stop_cluster() {
  local pid
  if pid=$(cluster_pid); then kill -KILL "$pid" 2>/dev/null || true; fi
  [ ! -e "$work/cgroups" ] || await "the nodes' processes to exit" remove_cgroups
  rm -rf --one-file-system "$work"
}
