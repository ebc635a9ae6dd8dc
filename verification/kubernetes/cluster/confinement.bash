# The control groups and capabilities of a node. Its groups lie below the caller's, so the caller's limits still apply.
: "${work:?}"
controllers=(cpu cpuacct cpuset memory devices freezer blkio pids)
# shellcheck disable=SC2034 # Every process of a node starts through this command.
confined=(env -i HOME=/root PATH=/usr/local/sbin:/usr/sbin:/usr/bin setpriv '--bounding-set=-sys_module,-sys_boot,-sys_time,-sys_rawio')

require_cgroups() {
  local controller
  for controller in "${controllers[@]}"; do
    grep -q ":$controller:" /proc/self/cgroup || fail "the nodes need cgroup v1, with a separate hierarchy for $controller"
  done
}

# Lists each group in $work/cgroups before it exists, so that the next run can remove it.
create_cgroups() {
  local controller node parent group
  for controller in "${controllers[@]}"; do
    parent=/sys/fs/cgroup/$controller$(sed -n "s/^[0-9]*:$controller://p" /proc/self/cgroup)
    for node in "${nodes[@]:?}"; do
      group=${parent%/}/jangada-$$-$node
      echo "$group" >>"$work/cgroups"
      mkdir "$group"
      [ "$controller" != cpuset ] || cp "$parent"/cpuset.{cpus,mems} "$group"
    done
  done
}

# join_cgroups NODE: moves this shell into the node's groups.
join_cgroups() {
  local group
  while read -r group; do
    [[ $group != *-"$1" ]] || echo 0 >"$group/cgroup.procs"
  done <"$work/cgroups"
}

# Fails while a group has a process. runc freezes a container briefly, and a frozen process cannot exit.
remove_cgroups() {
  local group
  while read -r group; do
    [ ! -d "$group" ] || find "$group" -name freezer.state -exec sh -c 'echo THAWED >"$1"' sh {} \;
  done <"$work/cgroups"
  while read -r group; do
    [ ! -d "$group" ] || find "$group" -depth -type d -delete || return
  done <"$work/cgroups"
}
