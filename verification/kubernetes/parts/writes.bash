# Creates ConfigMaps during a procedure, and then looks for each acknowledged one.
: "${work:?}" "${logs:?}"
acknowledged=$logs/acknowledged
: >"$acknowledged"

# under_writes DESCRIPTION FUNCTION: runs a procedure, and records its result. Writes must succeed before and after it.
under_writes() {
  local writer
  touch "$work/writing"
  keep_writing "${2//_/-}" &
  writer=$!
  await_writes
  "$2"
  await_writes
  rm "$work/writing"
  wait "$writer"
  check_writes
  passed "$(grep -c "^${2//_/-}-" "$acknowledged")" "$1"
}

# passed WRITES DESCRIPTION
passed() {
  echo "$1 $2" >>"$JANGADA_TEST_RESULTS"
  echo "ok: $2 ($1 writes)"
}

# keep_writing PREFIX: uses curl, which needs far less CPU time than kubectl.
keep_writing() {
  local count=0 name
  awk '/authority-data:/ { print $2 }' "$KUBECONFIG" | base64 --decode >"$work/ca.pem"
  awk '/client-.*-data:/ { print $2 }' "$KUBECONFIG" | base64 --decode >"$work/client.pem"
  while [ -e "$work/writing" ]; do
    name=$1-$((++count))
    if curl -fsS --max-time 10 --cacert "$work/ca.pem" --cert "$work/client.pem" --json "{\"metadata\": {\"name\": \"$name\"}}" \
      https://192.0.2.11:6443/api/v1/namespaces/default/configmaps >/dev/null 2>>"$logs/writer.log"; then
      echo "$name" >>"$acknowledged"
    fi
    sleep 0.2
  done
}

await_writes() {
  await "ten more writes" awk -v wanted=$(($(wc -l <"$acknowledged") + 10)) 'END { exit NR < wanted }' "$acknowledged"
}

# Each API server reads from the member on its own node.
check_writes() {
  local addresses address lost
  addresses=$(kubectl get nodes -o 'jsonpath={..addresses[?(@.type=="InternalIP")].address}')
  for address in ${addresses:?}; do
    await "the API server at $address" list_writes "$address"
    lost=$(comm -23 <(sort "$acknowledged") "$work/found")
    [ -z "$lost" ] || fail "the member at $address lacks these acknowledged writes: $lost"
  done
}

list_writes() {
  kubectl --server "https://$1:6443" get configmaps -o name | cut -d / -f 2 | sort >"$work/found"
}
