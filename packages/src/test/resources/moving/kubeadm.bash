# One control plane node, whose files are below the current folder. This script stands in for the kubelet.
# shellcheck source=packages/src/test/resources/moving/page.bash
. "${BASH_SOURCE[0]%/*}/page.bash"
ip address add 192.0.2.1/32 dev lo
manifests=etc/kubernetes/manifests
export KUBECONFIG=etc/kubernetes/super-admin.conf
sed -i 's| /etc/kubernetes/\([me]\)| etc/kubernetes/\1|g; s|\([>=]\)/etc/|\1etc/|' blocks/*

cat >kubeadm.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.1}
nodeRegistration: {name: node1}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
encryptionAlgorithm: ECDSA-P256
END

phase() {
  kubeadm --rootfs "$PWD" init phase "$@" --config /kubeadm.yaml &>kubeadm.log
}

# Runs a program with the flags of a pod, except those that match a pattern.
pod() {
  local flags
  mapfile -t flags < <(sed -n 's|=/|=|; s/^ *- --/--/p' "$manifests/$1.yaml" | grep -Ev "$2")
  "${@:3}" "${flags[@]}" &>"$1.log" &
}

start_etcd() {
  pod etcd 'feature-gates|watch-progress' etcd # Debian's etcd is older than these flags.
  etcd=$!
}

stop() {
  kill -9 "$@"
  wait "$@" || true
}

start_api() {
  pod kube-apiserver '^$' kube-apiserver
  api=$!
  await kubectl get --raw /readyz
}

objects() {
  kubectl get configmaps,namespaces,clusterroles,services -A --no-headers \
    -o custom-columns=:.kind,:.metadata.name,:.metadata.uid,:.metadata.resourceVersion
}

phase certs all
phase kubeconfig super-admin
phase etcd local
phase control-plane apiserver
start_etcd
start_api
# The API server makes these objects after it is ready. They must not appear between two lists that the test compares.
await kubectl get -n kube-system configmap/{extension-apiserver-authentication,kube-apiserver-legacy-service-account-token-tracking}
await kubectl get service/kubernetes namespace/{default,kube-node-lease,kube-public}
kubectl create configmap early

# shellcheck disable=SC2034 # The page's commands use them.
members=node1=https://192.0.2.1:12380 old=https://192.0.2.1:2379
step jangada.yaml
pod jangada '^$' jangada server
await curl -fsS http://127.0.0.1:12381/readyz
step healthcheck-client
check_and_follow
version=$(kubectl create configmap late -o 'jsonpath={.metadata.resourceVersion}')
objects >before
switch

step s/:2379/
step 'manifests/etcd.yaml etc/kubernetes/etcd.yaml'
stop "$etcd" "$api"
start_api
objects >after
kubectl annotate configmap late moved=yes --resource-version="$version"

rm -f back.log
step --dest-unguarded
follower=$!
await grep 'trying again' back.log
start_etcd
await grep 'the hashes are equal' back.log
objects >before-back
switch_back
step s/:12379/
stop "$api"
start_api
objects | diff before-back -
kubectl annotate configmap early back=yes

cat "$(block external:)" >>kubeadm.yaml
rm $manifests/{etcd,kube-apiserver}.yaml
phase control-plane apiserver
phase etcd local
grep -e --etcd-servers $manifests/kube-apiserver.yaml
[ ! -e $manifests/etcd.yaml ]
