# Sums JaCoCo's CSV report by the parts of the server. The exit status is 1 if a part misses its target, or if a package is gone.
BEGIN {
  FS = ","
  part("admission", 75, "admission call scheduler methods")
  part("etcd services", 75, "rpc locks cluster leader member duties kv turns")
  part("watch", 75, "watch")
  part("lease", 75, "lease")
  part("auth", 75, "auth")
  part("apply", 75, "apply")
  part("start and stop", 50, "lifecycle")
  part("all other packages", 0, "")
}

function part(name, percent, packages,    each, i) {
  names[++count] = name
  target[count] = percent
  for (i = split(packages, each, " "); i > 0; i--) part_of["io.jangada.server.internal." each[i]] = count
}

NR > 1 {
  seen[$2] = 1
  row = ($2 in part_of) ? part_of[$2] : count
  lines[row] += $8 + $9
  executed[row] += $9
}

END {
  print "| part | lines | executed | target |"
  print "|---|---:|---:|---:|"
  for (row = 1; row <= count; row++) {
    share = lines[row] ? 100 * executed[row] / lines[row] : 0
    printf "| %s | %d | %.1f %% | %s |\n", names[row], lines[row], share, target[row] ? target[row] " %" : ""
    if (share < target[row]) errors = errors "coverage: " names[row] " is below " target[row] " %\n"
  }
  for (package in part_of) if (!(package in seen)) errors = errors "coverage: there is no package " package "\n"
  printf "%s", errors > "/dev/stderr"
  exit errors != ""
}
