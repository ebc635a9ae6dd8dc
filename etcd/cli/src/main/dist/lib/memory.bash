# Sizes the JVM by the memory that the process may use, and chooses the collector (docs/adr/0019). All sizes are in KiB.

MIB=1024
GIB=$((1024 * MIB))
# Without a limit of its own, a member shares the machine, and plans with no more than this.
SHARE_MAX=$((2 * GIB))
# A smaller budget would not hold the smallest heap and the JVM. The user has probably left out the unit.
BUDGET_MIN=$((64 * MIB))
# The JVM's own memory under load: classes, compiled code, the compilers and the stacks.
JVM=$((90 * MIB))
# Up to this heap, the serial collector saves memory and processor time. Its pauses grow with the heap; those of G1 do not.
SERIAL_HEAP_MAX=$GIB

# Sets budget to the memory that the user has given the program; empty if the user has set none.
read_budget() {
  local value kib
  budget=""
  if [ -n "${JANGADA_MEMORY:-}" ]; then
    if ! parse_size "${JANGADA_MEMORY%[iI]}" || [ "$kib" -lt "$BUDGET_MIN" ]; then
      printf 'jangada: JANGADA_MEMORY is %q, must be a size such as 512m or 8g, and at least %dm\n' \
        "$JANGADA_MEMORY" $((BUDGET_MIN / MIB)) >&2
      exit 1
    fi
    budget=$kib
  elif user_size MaxRAM; then
    budget=$kib
  fi
  # JDK 26 warns about this option, and JDK 28 refuses it.
  # shellcheck disable=SC2154 # find_java sets java_version.
  if [ "$java_version" -ge 26 ] && user_has MaxRAM; then
    drop_user_option -XX:MaxRAM
    if [ "${budget:-0}" -ge "$BUDGET_MIN" ]; then export JANGADA_MEMORY=${budget}k; fi # For the programs that this one starts.
  fi
}

# Adds the options for a program that runs for long. A member sizes its other parts by the properties, and logs them.
size_for_server() {
  local memory is_own heap initial young direct collector huge_pages=/sys/kernel/mm/transparent_hugepage/enabled value
  size_heap
  choose_collector "$SERIAL_HEAP_MAX"
  size_initial_heap $((96 * MIB))
  young=$((initial / 3 < 20 * MIB ? initial / 3 : 20 * MIB))
  case "$collector" in
    # The young generation begins small, and grows with the rest of the heap.
    UseSerialGC) options+=("-XX:NewSize=${young}k" -XX:NewRatio=4) ;;
    # G1 sizes it by past pauses. The limit keeps the next pause short if all objects begin to survive, as new watchers do.
    UseG1GC)
      options+=(-XX:MaxGCPauseMillis=50)
      if [ "$heap" -gt "$SERIAL_HEAP_MAX" ] && ! user_has NewRatio; then
        options+=("-XX:NewSize=${young}k" "-XX:MaxNewSize=$((heap > 4 * GIB ? heap / 64 : 64 * MIB))k")
      fi
      ;;
  esac
  size_direct_memory
  options+=("-Djangada.memory=$((memory * 1024))" "-Djangada.memory.direct=$((direct * 1024))" "-Djangada.collector=${collector#Use}")
  if ! $is_own && [ "$memory" -le "$SHARE_MAX" ]; then options+=(-Djangada.memory.shared=true); fi
  if [ "$memory" -le "$GIB" ]; then
    # Each compiler and each arena of glibc holds memory. Their numbers would follow the processors, of which the node may have many.
    options+=(-XX:CICompilerCount=2)
    export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
    # glibc would raise this threshold after the first large value, and then keep the memory of such values when they are freed.
    export MALLOC_MMAP_THRESHOLD_=${MALLOC_MMAP_THRESHOLD_:-131072}
  fi
  if [ "$memory" -ge $((512 * MIB)) ] && [ -r "$huge_pages" ] && read -r value <"$huge_pages" && [[ $value == *"[madvise]"* ]]; then
    options+=(-XX:+UseTransparentHugePages) # The kernel gives them only on request. They save processor time, and cost memory.
  fi
}

# Adds the options for a program that ends soon, and for which pauses do not matter.
size_for_command() {
  local memory is_own heap initial collector
  size_heap
  choose_collector "$heap"
  size_initial_heap $((32 * MIB))
  if [ "$collector" = UseSerialGC ]; then options+=("-Xmn$((initial < 32 * MIB ? initial * 3 / 4 : 24 * MIB))k"); fi
}

# Adds the options for a program at full load, whose young generation should outlast most of its objects.
size_for_batch() {
  local memory is_own heap initial collector
  size_heap
  choose_collector "$heap"
  size_initial_heap "$GIB"
  options+=(-XX:NewRatio=1)
}

# Sets memory, which the program plans with, is_own as find_memory does, and heap.
size_heap() {
  local available value kib
  find_memory
  memory=$available
  $is_own || memory=$((available < SHARE_MAX ? available : SHARE_MAX))
  if user_size MaxHeapSize; then
    heap=$kib
  elif user_has MaxRAMPercentage && [[ $value =~ ^([0-9]*)[.]?([0-9]{0,3}) ]]; then
    value=${BASH_REMATCH[2]}000
    heap=$((available * 10#${BASH_REMATCH[1]}${value:0:3} / 100000))
    kib=$((available < 256 * MIB ? available / 2 : 128 * MIB)) # No percentage gives less (HotSpot: Arguments::set_heap_size).
    heap=$((heap > kib ? heap : kib))
  elif user_has MaxRAMFraction && [[ $value =~ ^[1-9][0-9]*$ ]]; then
    heap=$((available / value))
  elif user_has MinRAMPercentage || user_has ErgoHeapSizeLimit; then
    heap=$((available / 4)) # The JVM's default, which these options change at the edges.
  else
    derive_heap
  fi
  # The JVM would take a share of the machine's memory, because it does not know this budget.
  if [[ -n ${JANGADA_MEMORY:-} && " ${options[*]}" != *" -Xmx"* ]]; then options+=("-Xmx${heap}k"); fi
  if [ $((2 * heap)) -gt "$memory" ]; then memory=$((2 * heap < available ? 2 * heap : available)); fi
}

# All parts of the process must fit when they are full at once, as they are while a follower catches up on large values.
# docs/server/sizing.md has a table.
derive_heap() {
  if [ "$memory" -ge $((2 * GIB)) ]; then
    heap=$((memory / 2 < 16 * GIB ? memory / 2 : 16 * GIB))
  elif [ "$memory" -ge $((192 * MIB)) ]; then
    # RocksDB and the free blocks of malloc get an eighth. The heap and the direct buffers share what the JVM leaves, two to one.
    heap=$(((memory * 7 / 8 - JVM) * 2 / 3))
    # Near 2 GiB, the cache of RocksDB grows faster than that eighth.
    heap=$((heap < memory / 4 + GIB / 2 ? heap : memory / 4 + GIB / 2))
  else
    # The direct buffers and RocksDB have their smallest sizes.
    heap=$((memory > 172 * MIB ? memory - JVM - 50 * MIB : 32 * MIB))
  fi
  if user_size InitialHeapSize && [ "$kib" -gt "$heap" ]; then heap=$kib; fi
  options+=("-Xmx${heap}k")
}

# Sets direct. By default, direct buffers may take as much again as the heap, for which the memory has no room. The limits for answers
# and events add up to less than half of the heap.
size_direct_memory() {
  local value kib
  direct=$((heap / 2 > 32 * MIB ? heap / 2 : 32 * MIB))
  if user_size MaxDirectMemorySize; then direct=$kib; fi
  options+=("-XX:MaxDirectMemorySize=${direct}k")
}

# Sets collector, which is the serial one for a heap up to $1.
choose_collector() {
  local value
  if user_has collector; then
    collector=$value
    return
  fi
  collector=UseG1GC
  if [ "$heap" -le "$1" ] || { user_has UseG1GC && [ "$value" = - ]; }; then collector=UseSerialGC; fi
  if user_has UseSerialGC && [ "$value" = - ]; then collector=UseG1GC; fi
  options+=("-XX:+$collector")
}

# Sets initial to $1, or as near to it as the other sizes allow.
size_initial_heap() {
  local value kib
  initial=$1
  # The JVM cannot load the AOT cache's objects into a tiny old generation.
  if user_size young && [ $((kib + 16 * MIB)) -gt "$initial" ]; then initial=$((initial + kib)); fi
  if [ "$initial" -gt "$heap" ]; then initial=$heap; fi
  if user_size InitialHeapSize && [ "$kib" -gt 0 ]; then
    initial=$kib
  elif ! user_has InitialRAMPercentage; then
    options+=("-Xms${initial}k")
  fi
}

# Succeeds if the user has set a size of the kind $1, and sets kib. The JVM reports a malformed size.
user_size() {
  user_has "$1" && parse_size "$value"
}

# Succeeds if $1 is a size as the JVM writes it, and sets kib.
parse_size() {
  local size='^([0-9]{1,18}|0[xX][0-9a-fA-F]{1,15})([kKmMgGtT]?)$' number unit
  [[ $1 =~ $size ]] || return 1
  number=${BASH_REMATCH[1]}
  [[ $number == 0[xX]* ]] || number=10#$number
  case "${BASH_REMATCH[2]}" in
    "") number=$((number / 1024)) unit=1 ;;
    [kK]) unit=1 ;;
    [mM]) unit=$MIB ;;
    [gG]) unit=$GIB ;;
    *) unit=$((1024 * GIB)) ;;
  esac
  [ $((number)) -le $((2 ** 50 / unit)) ] && kib=$((number * unit)) # The bytes of a larger size could overflow.
}

# Sets available to the memory that the process may use, and is_own to whether it is meant for this process alone.
# Tests set system to a folder with their own proc and sys.
find_memory() {
  local controllers group
  is_own=false
  if [ -n "$budget" ]; then
    available=$budget is_own=true
    return
  fi
  find_machine_memory
  if [ ! -r "$system/proc/self/cgroup" ] || { user_has UseContainerSupport && [ "$value" = - ]; }; then return; fi
  while IFS=: read -r _ controllers group; do
    case ",$controllers," in
      ,,) read_limits "$system/sys/fs/cgroup" "$group" memory.max memory.high ;;
      *,memory,*) read_limits "$system/sys/fs/cgroup/$controllers" "$group" memory.limit_in_bytes memory.stat ;;
    esac
  done <"$system/proc/self/cgroup"
}
system=""

# Sets available to the machine's memory. macOS has no /proc, and a service with ProcSubset=pid has no /proc/meminfo.
find_machine_memory() {
  local bytes pages
  if [ -r "$system/proc/meminfo" ]; then
    read -r _ available _ <"$system/proc/meminfo"
  elif bytes=$(sysctl -n hw.memsize 2>/dev/null); then
    available=$((bytes / 1024))
  elif pages=$(getconf _PHYS_PAGES 2>/dev/null) && [[ $pages == [1-9]* ]] && bytes=$(getconf PAGESIZE); then
    available=$((pages * bytes / 1024))
  else
    available=$((64 * GIB))
  fi
}

# Lowers available to the limits in the files $3... of the control group $2 and of those above it. $1 is where groups are mounted.
# A container may have only its own group mounted there, so the first group that exists is the process's own.
read_limits() {
  local group=${2%/} is_first=true file text limit='^([0-9]+)$|hierarchical_memory_limit ([0-9]+)'
  while true; do
    if [ -d "$1$group" ]; then
      for file in "${@:3}"; do
        [ -r "$1$group/$file" ] || continue
        read -r -d '' text <"$1$group/$file" || true
        [[ $text =~ $limit ]] || continue
        kib=$((${BASH_REMATCH[1]}${BASH_REMATCH[2]} / 1024))
        [ "$kib" -lt "$available" ] || continue
        available=$kib
        # Kubernetes gives a container without a limit a memory.high near the node's whole memory. systemd's groups are never the root.
        if $is_first && [[ $file != memory.stat && $group/$file != /memory.high ]]; then is_own=true; fi
      done
      is_first=false
    fi
    [[ $group == */* ]] || return 0
    group=${group%/*}
  done
}
