# Plain machines: to Jangada, back to a restored etcd, and the loss of that etcd.
# shellcheck source=packages/src/test/resources/moving/page.bash
. "${BASH_SOURCE[0]%/*}/page.bash"
ip address add 10.0.0.1/16 dev lo

serve() {
  local host=$1
  shift
  rm -f "$host.log" # The log of an earlier process has the awaited words too.
  "$@" --{listen,advertise}-client-urls="https://$host:2379" --{listen,initial-advertise}-peer-urls="http://$host:2380" \
    --initial-cluster="default=http://$host:2380" --cert-file=root.crt --key-file=root.key --trusted-ca-file=ca.crt --client-cert-auth &>"$host.log" &
  await grep 'ready to serve' "$host.log"
}

ctl() {
  etcdctl --endpoints="https://$1:2379" --cacert=ca.crt --cert=root.crt --key=root.key --{command,dial}-timeout=60s "${@:2}"
}

serve 10.0.1.1 jangada server --data-dir=new
serve 10.0.0.1 etcd --data-dir=old
etcd=$!
ctl 10.0.0.1 user add root:secret
ctl 10.0.0.1 auth enable
ctl 10.0.0.1 put greeting 1

step 'old=https'
check_and_follow
step --abort
ctl 10.0.0.1 put greeting 2
switch
ctl 10.0.1.1 put greeting 3

kill -9 "$etcd"
step "follow $back"
follower=$!
ctl 10.0.1.1 snapshot save snapshot.db
etcdctl snapshot restore snapshot.db --data-dir=restored --initial-cluster=default=http://10.0.0.1:2380 \
  --initial-advertise-peer-urls=http://10.0.0.1:2380 --initial-cluster-token=restored
ctl 10.0.1.1 put greeting 4
serve 10.0.0.1 etcd --data-dir=restored
etcd=$!
switch_back
echo "at etcd: $(ctl 10.0.0.1 get greeting -w fields | grep '"Version"')"

kill -9 "$etcd"
step --without-source
ctl 10.0.1.1 put greeting 5
echo "at Jangada: $(ctl 10.0.1.1 get greeting -w fields | grep '"Version"')"
