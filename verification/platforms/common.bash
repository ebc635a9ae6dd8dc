# Builds, downloads and unpacks what the platforms need, without installing it.
: "${root:?}" "${cache:?}" "${work:?}" "${logs:?}"
keyring=/usr/share/keyrings/debian-archive-keyring.gpg

fail() {
  echo "platforms: $1" >&2
  exit 1
}

# Runs a command, and shows its output only if it fails.
quietly() {
  "$@" >>"$logs/setup.log" 2>&1 || { tail -n 20 "$logs/setup.log" >&2; fail "this command failed: $*"; }
}

# build MODULES ARGUMENT...: builds into target/quick of each module.
build() {
  echo "building $1"
  local jdk
  jdk=$(cd "$root" && home=$root && . etcd/cli/src/main/dist/lib/find-java.bash && find_java && echo "$java_home")
  quietly env -C "$root" "JAVA_HOME=$jdk" mvn -B -Pquick -am -pl "$@"
}

# Prints the Debian mirror that this machine's apt uses.
mirror() {
  # shellcheck disable=SC2016 # apt expands this field.
  apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p | grep . ||
    fail "apt knows no Debian mirror: run apt-get update, on Debian 12 or 13"
}

# cached NAME COMMAND...: unless $cache/NAME exists, COMMAND creates it, at the path that it gets as its first argument.
cached() {
  local name=$1 command=$2
  shift 2
  [ ! -e "$cache/$name" ] || return 0
  echo "preparing $cache/$name"
  "$command" "$work/$name" "$@"
  mv -T "$work/$name" "$cache/$name"
}

# unpack DIRECTORY ARCHITECTURE download|install PACKAGE...: unpacks packages of Debian 13; "install" adds their dependencies.
unpack() {
  local directory=$1 architecture=$2 state=$1.apt uri package
  shift 2
  uri=$(mirror)
  mkdir -p "$directory" "$state"/{lists,archives}/partial
  echo "deb [signed-by=$keyring] $uri trixie main" >"$state/sources.list"
  # The machine's hooks would act on its own package lists and cache.
  cat >"$state/apt.conf" <<END
#clear APT::Update;
#clear APT::Architectures;
#clear Acquire::IndexTargets::deb::DEP-11;
APT { Architecture "$architecture"; Architectures { "$architecture"; }; Install-Recommends "false"; };
Acquire { Languages "none"; GzipIndexes "false"; };
Dir::Etc { SourceList "$state/sources.list"; SourceParts "/dev/null"; };
Dir { State "$state"; State::status "/dev/null"; Cache "$state"; Log "$state"; };
END
  quietly apt-get -c "$state/apt.conf" --error-on=any update
  quietly env -C "$state/archives" apt-get -c "$state/apt.conf" --yes --download-only "$@"
  for package in "$state"/archives/*.deb; do
    dpkg --extract "$package" "$directory"
  done
}

# overlay DIRECTORY: lays DIRECTORY/usr over /usr, read-only.
overlay() {
  mount -t overlay overlay -o "lowerdir=$1/usr:/usr" /usr
}
