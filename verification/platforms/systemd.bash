# Boots a Debian guest, kills the emulator while the guest writes, and boots it again. The script "guest" has the checks.
: "${root:?}" "${here:?}" "${cache:?}" "${logs:?}"
writes_before_cut=200

create_system() {
  unpack "$1" amd64 install '?essential' mawk systemd dbus passwd libstdc++6 zlib1g curl
  mv "$1.apt/archives" "$1/packages"
  mknod -m 666 "$1/dev/null" c 1 3
  ln -s mawk "$1/usr/bin/awk"
  # The packages are already unpacked, so their scripts find the programs that they depend on.
  quietly env -i PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive DPKG_FORCE=depends,unsafe-io chroot "$1" sh -ec '
    dpkg --install /packages/base-passwd_*.deb
    dpkg --unpack /packages/*.deb
    dpkg --configure --pending
    rm -r /packages'
}

prepare() {
  cached qemu-system unpack amd64 install qemu-system-x86
  cached kernel unpack amd64 install linux-image-cloud-amd64
  cached guest create_system
  if [ -z "$deb" ]; then
    rm -f "$root"/packages/target/quick/*.deb
    build packages -Ppackages -Dmaven.test.skip -Djib.skip package
    deb=$(echo "$root"/packages/target/quick/*.deb)
  fi
  cp -a "$cache/guest" system
  cp "$deb" system/opt/jangada.deb
  cp "$here/guest" system/opt
  echo "127.0.0.1 localhost" >system/etc/hosts
  quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=localhost \
    -keyout system/opt/member.key -out system/opt/member.crt
  cat >system/etc/systemd/system/check.service <<END
[Unit]
Wants=multi-user.target
After=multi-user.target
SuccessAction=poweroff-immediate
FailureAction=poweroff-immediate
[Service]
ExecStart=/opt/guest
END
}

# The training would be too slow in the guest.
create_aot_cache() {
  rm -rf "$cache"/aot-*
  mkdir "$1"
  ip link set lo up
  dpkg --extract system/opt/jangada.deb package
  quietly package/usr/bin/jangada train
  cp package/usr/lib/jangada/lib/*.{aot,seal} "$1"
}

# boot NAME [KERNEL_ARGUMENT]: starts the guest in the background. Its script writes to $logs/NAME.log.
# With -icount, the guest's clock counts instructions, so a busy machine causes no timeouts there.
boot() {
  echo "booting: $logs/$1.log"
  : >"$logs/$1.log"
  timeout 1h qemu-system-x86_64 -nodefaults -display none -nic none -no-reboot -m 2G -icount shift=0 -pidfile qemu.pid \
    -drive file=disk,format=raw,if=none,id=disk -device nvme,drive=disk,serial=1 \
    -serial "file:$logs/$1-console.log" -serial "file:$logs/$1.log" -kernel "$cache"/kernel/boot/vmlinuz-* \
    -append "root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet panic=-1 mitigations=off init=/usr/lib/systemd/systemd \
      systemd.firstboot=off systemd.unit=check.service systemd.mask=getty.target systemd.journald.forward_to_console=1 ${2:-}" &
}

acknowledged() {
  grep -c '^acknowledged' "$logs/before.log" || true
}

check() {
  local aot
  aot=aot-$(sha256sum system/opt/jangada.deb | cut -c -16)
  cached "$aot" create_aot_cache
  cp "$cache/$aot"/* system/opt
  quietly mkfs.ext4 -d system disk 16G
  overlay "$cache/qemu-system"

  boot before
  until [ "$(acknowledged)" -ge "$writes_before_cut" ]; do
    kill -0 $! 2>/dev/null || fail "the guest stopped before the power cut: $(tail -n 5 "$logs/before.log")"
    sleep 1
  done
  kill -KILL "$(<qemu.pid)"
  wait $! 2>/dev/null || true

  boot after "systemd.setenv=ACKNOWLEDGED=$(acknowledged)"
  wait $!
  grep -hE '^(ok|failed):' "$logs"/{before,after}.log
  grep -q '^passed' "$logs/after.log"
}
