# Records the classes that a program loads, and starts later runs with them.
#
# The JVM maps such a file into memory and trusts it, so a damaged one ends the JVM with a signal. Therefore each file has a seal
# beside it: its checksum, and the build of the JDK that recorded it. Without a seal that fits, a program starts without the file.
# shellcheck disable=SC2154 # jvm.bash sets home, and finds the JDK.

# Adds the options for the class data of $1 (server, client, probe, health or health-tls), if they are recorded and whole.
use_class_data() {
  local archive
  name_archive "$1"
  if user_has class-data || ! is_sealed; then return; fi
  # A file for other jars or options is left alone by the JVM, and nobody is told.
  options+=(-Xlog:all=error:stderr)
  # The JVM would move the cache to an address by chance, which takes it 0.2 s, for nobody to know where its classes are.
  options+=("-XX:AOTCache=$archive" "${no_machine_code[@]}" -XX:ArchiveRelocationMode=0 "-Xlog:aot*=off:stderr" "-Xlog:aot*=off")
}

# Creates all class data. It shows only the steps, unless it fails: the JVMs warn about hundreds of classes that they leave out.
train() {
  local line log="" done="train: done" is_done=false
  # A run that only prints the help must not replace the class data.
  if [[ " $* " == *" --help "* || " $* " == *" -h "* ]]; then run io.jangada.cli.Main help train; fi
  exec 3< <(record_class_data server io.jangada.cli.Main "$@" 2>&1 && echo "$done")
  trap 'kill $! 2>/dev/null' EXIT # A signal for this shell ends the training, too.
  while IFS= read -r line <&3; do
    log+=$line$'\n'
    case "$line" in
      "$done") is_done=true ;;
      "train: "*) echo "$line" >&2 ;;
    esac
  done
  trap - EXIT
  if ! $is_done; then
    printf 'train: failed. Its whole log follows.\n%s' "$log" >&2
    exit 1
  fi
  echo "train: created the AOT caches in $home/lib"
}

# Runs the class $2 with the other arguments. If it succeeds, its classes replace the class data of $1.
record_class_data() {
  local archive part sum status=0
  name_archive "$1"
  part=$archive.part
  rm -f "$part"*
  options+=("-XX:AOTCacheOutput=$part" "${no_machine_code[@]}")
  run "${@:2}" &
  trap 'kill -9 $!' EXIT # A signal for this shell ends the JVM, too.
  wait $! || status=$?
  trap - EXIT
  if [[ $status != 0 || ! -s $part ]]; then
    rm -f "$part"*
    echo "jangada: could not create the AOT cache $archive; the cache is optional, and only speeds up startup" >&2
    exit 1
  fi
  sum=$(cksum <"$part")
  printf '%s\n%s\n' "$sum" "$java_build" >"$part.seal"
  rm -f "$archive.seal"
  mv -f "$part" "$archive"
  mv -f "$part.seal" "$archive.seal"
}

# JDK 25 would also keep machine code for the recording processor, and run it on any other (HotSpot: AOTCodeCache::Config::verify).
no_machine_code=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching)

name_archive() {
  archive=$home/lib/$1-$java_version.aot
}

is_sealed() {
  local seal=$archive.seal text=""
  [[ -r $archive && -r $seal ]] || return 1
  read -r -d '' text <"$seal" || true
  [ "${text#*$'\n'}" = "$java_build" ] || return 1
  [ "$(cksum <"$archive" 2>/dev/null)" = "${text%%$'\n'*}" ]
}
