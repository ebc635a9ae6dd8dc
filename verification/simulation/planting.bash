# shellcheck shell=bash
# The steps that the commands `mutants` and `regressions` share: choose patches, build, and set up a JVM that can plant them.

program=$(basename "$0")
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
class_path_file=$root/verification/simulation/target/classpath
modules=(verification/{simulation,checker} library/{raft,wal,network,raftnode} etcd/{mvcc,mvcc-rocksdb,etcd-api,server})

# The newest JDK of JAVA_HOME, PATH and /usr/lib/jvm that is at least 25.
find_jdk() {
    local candidate version best='' best_version=24
    for candidate in "${JAVA_HOME:-/nonexistent}/bin/javac" "$(command -v javac || true)" /usr/lib/jvm/*/bin/javac; do
        [[ -x $candidate ]] || continue
        version=$("$candidate" -version 2>&1 | sed -n 's/javac \([0-9]*\).*/\1/p;T;q') || continue
        if [[ $version =~ ^[0-9]+$ ]] && ((version > best_version)); then
            best=$candidate best_version=$version
        fi
    done
    if [[ -z $best ]]; then
        echo "$program: no JDK 25 or later in JAVA_HOME, PATH or /usr/lib/jvm: install one or set JAVA_HOME" >&2
        exit 1
    fi
    dirname "$(readlink -f "$best")"
}

build() {
    local sources=("$root/pom.xml") module log
    for module in "${modules[@]}"; do
        sources+=("$root/$module/pom.xml")
        [[ -d $root/$module/src/main ]] && sources+=("$root/$module/src/main")
    done
    sources+=("$root/verification/simulation/src/test")
    if [[ ! -s $class_path_file || -n $(find "${sources[@]}" -newer "$class_path_file" -print -quit) ]]; then
        echo "$program: building…" >&2
        log=$(mktemp)
        if ! (cd "$root" && mvn -B -q -pl verification/simulation -am -Pslow \
            -Dmdep.outputFile=target/classpath -Dmdep.includeScope=test test-compile dependency:build-classpath) \
            >"$log" 2>&1; then
            cat "$log" >&2
            rm -f "$log"
            exit 1
        fi
        rm -f "$log"
        touch "$class_path_file" # An unchanged class path is not written again.
    fi
}

# choose FOLDER [NAME ...] sets `chosen` to the patches whose names contain a NAME, or to all of them.
choose() {
    local folder=$1 patch name
    shift
    chosen=()
    for patch in "$folder"/*.patch; do
        for name in "${@:-}"; do
            [[ $(basename "$patch") == *"$name"* ]] && chosen+=("$patch") && break
        done
    done
    if ((${#chosen[@]} == 0)); then
        echo "$program: no patch in $folder matches: $*" >&2
        exit 2
    fi
}

# Builds if needed. Sets `work` to a temporary folder, and `java` to the command that starts the JVM.
prepare() {
    local jdk class_path module
    jdk=$(find_jdk)
    build
    class_path=$(<"$class_path_file")
    for module in "${modules[@]}"; do
        class_path=$root/$module/target/classes:$class_path
    done
    class_path=$root/verification/simulation/target/test-classes:$class_path
    work=$(mktemp -d)
    trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf "$work"' EXIT
    echo '.level=OFF' >"$work/logging"
    printf 'Premain-Class: io.jangada.simulation.Planting\nCan-Redefine-Classes: true\n' >"$work/manifest"
    "$jdk/jar" --create --file "$work/agent.jar" --manifest "$work/manifest"
    mkdir "$work/classes"
    # shellcheck disable=SC2034 # The caller runs it.
    java=("$jdk/java" -Xmx1500m -Xmn700m -XX:+UseSerialGC -XX:MaxInlineLevel=6 -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -javaagent:"$work/agent.jar"
        -Djava.util.logging.config.file="$work/logging" -cp "$class_path")
}
