# Runs the server on Debian's arm64 JRE under qemu-user. The client runs natively.
: "${root:?}" "${cache:?}" "${work:?}" "${logs:?}"

create_jre() {
  local link
  unpack "$1" arm64 download openjdk-25-jre-headless libc6 libstdc++6 libgcc-s1 zlib1g
  ln -s usr/lib "$1/lib"
  find "$1" -lname '/etc/*' | while read -r link; do ln -sfnr "$1$(readlink "$link")" "$link"; done
}

# The launcher gets a JAVA_HOME whose java starts the emulator, so the machine needs no binfmt_misc entry.
prepare() {
  local jre=$cache/arm64/usr/lib/jvm/java-25-openjdk-arm64
  cached qemu-user unpack amd64 download qemu-user
  cached arm64 create_jre
  if [ -z "$dist" ]; then
    build etcd/cli -Dmaven.test.skip package
    dist=$root/etcd/cli/target/quick/dist
  fi
  ln -s "$dist" dist
  mkdir -p jre/bin
  cp "$jre/release" jre
  printf '#!/bin/bash\nexec %q -cpu neoverse-n1 -L %q %q "$@"\n' \
    "$cache/qemu-user/usr/bin/qemu-aarch64" "$cache/arm64" "$jre/bin/java" >jre/bin/java
  chmod +x jre/bin/java
}

# start NAME: starts the member in the background, and waits until it is ready.
start() {
  local deadline=$((SECONDS + 900))
  JAVA_HOME=$work/jre dist/bin/jangada server --data-dir data >"$logs/$1.log" 2>&1 &
  until grep -qs 'ready to serve client requests' "$logs/$1.log"; do
    kill -0 $! 2>/dev/null || fail "the member exited: $(tail -n 5 "$logs/$1.log")"
    [ "$SECONDS" -lt "$deadline" ] || fail "the member is not ready after 15 minutes"
    sleep 1
  done
}

client() {
  dist/bin/jangada "$@" --dial-timeout 2m --command-timeout 2m --keepalive-timeout 2m
}

check() {
  local library value
  ip link set lo up
  start first
  for library in rocksdbjni-linux-aarch64 netty_transport_native_epoll_aarch_64; do
    grep -q "$library" "/proc/$!/maps" || fail "the member has not loaded $library"
    echo "ok: the member has loaded $library"
  done
  quietly client put greeting hello
  kill -KILL $!
  wait $! 2>/dev/null || true

  start second
  value=$(client get greeting --print-value-only)
  [ "$value" = hello ] || fail "after the restart, the value is \"$value\" instead of \"hello\""
  echo "ok: a put survives SIGKILL and a restart"
}
