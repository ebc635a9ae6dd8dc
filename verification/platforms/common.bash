# Builds, downloads and unpacks programs without installing them. verification/kubernetes uses this file too.
: "${root:?}" "${here:?}" "${cache:?}" "${work:?}" "${logs:?}"
junit=$(sed -n 's|.*<junit.version>\(.*\)<.*|\1|p' "$root/pom.xml")
keyring=/usr/share/keyrings/debian-archive-keyring.gpg

fail() {
  echo "${here##*/}: $1" >&2
  exit 1
}

# Runs a command, and shows its output only if it fails.
quietly() {
  "$@" >>"$logs/setup.log" 2>&1 || { tail -n 20 "$logs/setup.log" >&2; fail "this command failed: $*"; }
}

find_jdk() {
  (cd "$root" && home=$root && . etcd/cli/src/main/dist/lib/find-java.bash && find_java && echo "$java_home")
}

# build MODULES ARGUMENT...: builds into target/quick of each module.
build() {
  echo "building $1"
  local jdk
  jdk=$(find_jdk)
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

create_junit() {
  quietly env -C "$root" mvn -B --non-recursive dependency:copy \
    "-Dartifact=org.junit.platform:junit-platform-console-standalone:$junit" "-DoutputDirectory=$1"
}

# overlay DIRECTORY: lays DIRECTORY/usr over /usr, read-only.
overlay() {
  mount -t overlay overlay -o "lowerdir=$1/usr:/usr" /usr
}
