# 1, 3, 5 or 7. It cannot change after the installation.
members: 3

image:
  repository: jangada
  # The chart's version if empty.
  tag: ""
  pullSecrets: []

# Each member has a volume of its own. Three times the quota of 2 GiB, and room for the log.
storage:
  size: 8Gi
  # The cluster's default class if empty.
  className: ""

# More options for the JVM. They win over those that the member chooses.
javaOptions: ""
# The member sizes its heap and its caches by the limit of the memory, and its threads by that of the processors.
resources:
  requests:
    cpu: 500m
    memory: 1536Mi
  limits:
    memory: 1536Mi

# Secrets with tls.crt, tls.key and ca.crt; no TLS if empty. Both ends need certificates.
# The names *.RELEASE-members.NAMESPACE.svc.cluster.local must be in both, and those of the service RELEASE in the one for clients.
tls:
  clientSecret: ""
  # It cannot change between empty and set after the installation.
  peerSecret: ""

# More flags for each member, such as --auto-compaction-retention=1h.
flags: []

ports:
  client: 2379
  peer: 2380
  metrics: 2381
clusterDomain: cluster.local
nodeSelector: {}
tolerations: []
