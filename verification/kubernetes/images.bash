# Makes the images that would otherwise come from a registry, in the format of "docker save".
: "${cache:?}" "${work:?}" "${registry:?}"
java_environment='"Env": ["PATH=/opt/java/openjdk/bin:/usr/local/bin:/usr/sbin:/usr/bin", "JAVA_HOME=/opt/java/openjdk", "LANG=C.UTF-8"]'

# image FILE NAME CONFIG LAYER...: CONFIG has the fields of the image's "config" object. Each layer is a tar file, compressed so that
# containerd need not compress it at each import.
image() {
  local directory layer digest digests=() files=() IFS=,
  directory=$(mktemp -d -p "$work")
  for layer in "${@:4}"; do
    digest=$(zcat "$layer" | sha256sum | cut -c -64)
    ln "$layer" "$directory/$digest.tgz"
    digests+=("\"sha256:$digest\"") files+=("\"$digest.tgz\"")
  done
  printf '{"architecture": "amd64", "os": "linux", "config": {%s}, "rootfs": {"type": "layers", "diff_ids": [%s]}}' \
    "$3" "${digests[*]}" >"$directory/config.json"
  printf '[{"Config": "config.json", "RepoTags": ["%s"], "Layers": [%s]}]' "$2" "${files[*]}" >"$directory/manifest.json"
  (cd "$directory" && tar -cf "$1" -- *)
  rm -r "$directory"
}

# layer FILE FROM TO TAR_ARGUMENT...: packs files of the directory FROM, which appear in the image's directory TO.
layer() {
  tar -I "gzip -1" -cf "$1" -C "$2" --dereference --hard-dereference --transform "s|^|$3/|" "${@:4}"
}

create_layers() {
  mkdir "$1"
  tar -I "gzip -1" -cf "$1/debian.tgz" -C "$cache/base" --exclude=./usr/share/{doc,info,locale,man} .
  layer "$1/java.tgz" "$(find_jdk)" opt/java/openjdk --exclude=src.zip bin conf lib release
}

create_images() {
  local program debian=$cache/layers/debian.tgz
  mkdir "$1"
  image "$1/java.tar" "$registry/java:base" "$java_environment" "$debian" "$cache/layers/java.tgz"
  image "$1/pause.tar" "$registry/pause:3.10.1" '"Entrypoint": ["/usr/bin/sleep", "infinity"]' "$debian"
  for program in kube-{apiserver,controller-manager,scheduler}; do
    layer "$work/$program.tgz" "$(dirname "$(command -v "$program")")" usr/bin "$program"
    image "$1/$program.tar" "$registry/$program:$(kubeadm version -o short)" '"Env": ["PATH=/usr/bin"]' "$debian" "$work/$program.tgz"
  done
}

# create_image_from_dist FILE DIST NAME: lays out a distribution as packages/pom.xml does.
create_image_from_dist() {
  layer "$1.layer" "$2" usr/local --exclude='*.aot*' --mode=a+rX bin lib
  image "$1" "$3" "$java_environment"', "Cmd": ["/usr/local/bin/etcd"], "WorkingDir": "/var/lib/etcd", "User": "0:0"' \
    "$cache"/layers/{debian,java}.tgz "$1.layer"
  rm "$1.layer"
}
