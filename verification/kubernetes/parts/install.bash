# Installs Kubernetes on the nodes, with Jangada as its etcd. The commands come from docs/server/kubeadm.md.
# shellcheck source=verification/kubernetes/settings.bash
. "${here:?}/settings.bash"

# block WORDS: prints the page's first code block that contains WORDS, with the image's placeholders filled in.
block() {
  awk -v words="$1" '
    /^ *```/ { if (indent && index(code, words)) { printf "%s", code; exit } indent = indent ? 0 : index($0, "`"); code = ""; next }
    indent { code = code substr($0, indent) "\n" }' "$root/docs/server/kubeadm.md" |
    sed "s|REGISTRY|$registry|g; s|VERSION|$version|g" | grep . || fail "docs/server/kubeadm.md has no code block with \"$1\""
}

# import_images NODE FILE...
import_images() {
  local file
  await "containerd on $1" on-node "$1" ctr version
  for file in "${@:2}"; do
    quietly on-node "$1" ctr -n k8s.io images import - <"$file"
  done
}

# write_file NODE PATH: copies standard input to the node.
write_file() {
  on-node "$1" install -D -m 600 /dev/fd/0 "$2"
}

init_control_plane() {
  { block ClusterConfiguration; echo "kubernetesVersion: $(kubeadm version -o short)"; cat "$here/node/etc/kubeadm/settings.yaml"; } |
    write_file node1 kubeadm.yaml
  quietly on-node node1 kubeadm init --config kubeadm.yaml
  on-node node1 cat /etc/kubernetes/admin.conf | install -m 600 /dev/stdin "$KUBECONFIG"
  finish_node node1
}

# join_node2 [KUBEADM_FLAG]...
join_node2() {
  local join
  read -ra join < <(on-node node1 kubeadm token create --print-join-command 2>>"$logs/setup.log")
  quietly on-node node2 "${join[@]}" --ignore-preflight-errors all --patches /etc/kubeadm/patches "$@"
  finish_node node2
}

# The node starts kube-proxy and CoreDNS when it has addons.conf.
finish_node() {
  write_file "$1" .kube/config <"$KUBECONFIG"
  write_file "$1" /etc/kubernetes/addons.conf <"$KUBECONFIG"
  await "$1 to be ready" kubectl wait --for condition=Ready "node/$1"
}
