# Runs the tests in windows-tests.txt on a Windows JDK under Wine 10. Wine 8, from Debian 12, crashes the JVM.
: "${root:?}" "${here:?}" "${cache:?}" "${work:?}" "${logs:?}" "${junit:?}"
mapfile -t modules < <(awk '/^[a-z]/ && !seen[$1]++ { print $1 }' "$here/windows-tests.txt")

create_wine() {
  unpack "$1" amd64 download wine wine64 libwine libz-mingw-w64 libc6 libunwind8
  # This script creates Wine's zlib1.dll. Its paths become relative, so that it writes to the unpacked files.
  dpkg --info "$1".apt/archives/libwine_*.deb postinst | sed 's|/usr/|usr/|g' | env -C "$1" sh -s configure
}

create_jdk() {
  local -x CONDA_PKGS_DIRS=$work/downloads MAMBA_ROOT_PREFIX=$work/mamba XDG_CACHE_HOME=$work
  quietly micromamba create --yes --prefix "$work/conda" --platform win-64 \
    --override-channels --channel conda-forge --no-deps openjdk=25 vc14_runtime
  cp -rl conda/Library/lib/jvm "$1"
  cp conda/{msvcp,vcruntime}140*.dll "$1/bin"
  quietly micromamba env remove --yes --prefix "$work/conda" # Also removes its entry in ~/.conda.
}

prepare() {
  local module target
  cached wine create_wine
  cached windows-jdk-25 create_jdk
  cached "junit-$junit" create_junit
  if [ -z "$class_path" ]; then
    build "$(IFS=,; echo "${modules[*]}")" -DskipTests package dependency:build-classpath -Dmdep.outputFile=target/quick/class-path
    for module in "${modules[@]}"; do
      target=$root/$module/target/quick
      class_path+=$target/test-classes:$target/classes:$(<"$target/class-path"):
    done
  fi
  # Wine's drive Z: is the root directory. The class path is too long for a Windows command line.
  printf '%s:' "$cache/junit-$junit"/*.jar "$class_path" |
    awk -v RS=: '$0 && !seen[$0]++ { path = path "Z:" $0 ";" } END { print "-cp \"" path "\"" }' >arguments
}

# Each module's tests run in the module's directory, as they do under Maven.
check_module() {
  local log=$logs/${1##*/}.log classes exit_code=0
  mapfile -t classes < <(awk -v module="$1" '$1 == module { print "--select-class=io.jangada." $2 }' "$here/windows-tests.txt")
  timeout 30m env -C "$root/$1" wine-stable "$cache/windows-jdk-25/bin/java.exe" -ea -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-PrintWarnings \
    "@Z:$work/arguments" org.junit.platform.console.ConsoleLauncher execute --disable-ansi-colors --details-theme=ascii \
    --fail-if-no-tests --exclude-tag=thorough "${classes[@]}" 2>&1 | tr -d '\r' >"$log" || exit_code=$?
  echo "$1: $(grep -aoE '[0-9]+ tests (successful|failed|skipped|aborted)' "$log" | paste -sd , | sed 's/ tests//g; s/,/, /g')"
  return "$exit_code"
}

check() {
  local module failed=()
  ip link set lo up
  overlay "$cache/wine"
  mount -t tmpfs tmpfs /run
  mkdir -p /run/user/0 # Otherwise Wine leaves a directory in /tmp.
  unset TMPDIR # Wine 10 aborts if it is set.
  export LC_ALL=C.UTF-8 HOME=$work WINEPREFIX=$work/prefix WINEDEBUG=-all
  # RocksDB needs Microsoft's C++ runtime instead of Wine's. Nothing needs .NET, a browser engine or desktop menus.
  export WINEDLLOVERRIDES='msvcp140,vcruntime140,vcruntime140_1=n,b;mscoree,mshtml,winemenubuilder.exe='
  for module in "${modules[@]}"; do
    check_module "$module" || failed+=("$module")
  done
  [ ${#failed[@]} = 0 ] || fail "tests failed in ${failed[*]}"
}
