# 1, 3, 5 or 7. Change it with "helm upgrade", never with "kubectl scale".
members: 3
# How long all pods must have been ready before the chart restarts or removes a member.
minReadySeconds: 10

image:
  repository: jangada
  # The chart's version if empty. Quote a tag such as "1.10", which YAML would read as the number 1.1.
  tag: ""
  pullSecrets: []

# Each member has its own volume. The default size is three times the 2 GiB quota, plus space for the log.
storage:
  size: 8Gi
  # The cluster's default class if empty.
  className: ""

# The user and group ID of the pods. If it is null, OpenShift chooses them, and elsewhere they are 65532. Do not change it after the
# installation.
runAsUser: null

# More options for the member's JVM. They override those that the member chooses.
javaOptions: ""
# The member sizes its heap and its caches from the memory limit, and its threads from the CPU limit.
resources:
  requests:
    cpu: 500m
    memory: 1536Mi
  limits:
    memory: 1536Mi

# Secrets with tls.crt, tls.key and ca.crt; no TLS if empty. Both ends need certificates.
# The names *.RELEASE-members.NAMESPACE.svc.cluster.local must be in both certificates, and RELEASE.NAMESPACE.svc.cluster.local in that of clientSecret.
# The chart's jobs present the certificate in clientSecret as their client certificate.
tls:
  clientSecret: ""
  # You cannot turn peer TLS on or off after the installation.
  peerSecret: ""
  # Without peer TLS, any pod that reaches the peer port can read and write all keys. So an installation with clientSecret or
  # auth.rootSecret needs either peerSecret or this value. Set it only if a network policy or a service mesh protects that port.
  allowOpenPeerPort: false

auth:
  # A secret with the username and password of a user with the role root. Once you enable authentication, the chart's jobs need it for
  # backups, and to add and remove members.
  rootSecret: ""

backup:
  # When to save a backup, as in a CronJob: "0 * * * *". No backups if empty.
  schedule: ""
  # A PersistentVolumeClaim of yours for the files. It outlives the release.
  claimName: ""
  # How many snapshots of the running cluster to keep. Those of an earlier cluster stay until you delete them.
  keep: 24

# Runs "jangada backup run", if you set either claimName or s3Url.
continuousBackup:
  # A PersistentVolumeClaim of yours. The backup is in the directory with the release's name.
  claimName: ""
  # s3://BUCKET/PREFIX
  s3Url: ""
  # More flags, such as --keep=30d and --snapshot-interval=12h.
  flags: []
  # Temporary files are on the node's disk. To reserve the space, request ephemeral-storage.
  resources:
    requests:
      cpu: 100m
      memory: 640Mi
    limits:
      memory: 640Mi

# For continuousBackup.s3Url and restore.s3Url.
s3:
  # The URL of a store other than Amazon's.
  endpoint: ""
  region: ""
  # Set this to virtual if the store needs the bucket in the host name.
  addressingStyle: ""
  # Server-side encryption, if the bucket's default is not enough: AES256, aws:kms or aws:kms:dsse. A key implies aws:kms.
  sse: ""
  kmsKeyId: ""
  # A secret whose keys become variables: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  credentialsSecret: ""
  # Or a service account of yours, to whose pods your platform gives credentials.
  serviceAccountName: ""
  # The URL that exchanges the service account's token for keys. Required if the service account is for a store other than Amazon's.
  stsEndpoint: ""
  # A secret with ca.crt, if a private CA has signed the store's certificate.
  caSecret: ""

# Only an installation restores. An upgrade accepts the installation's values or none, and refuses all others.
# Without fromMember, claimName or s3Url, the release continues with its old volumes, or starts empty.
restore:
  # After the loss of a majority: the ordinal of the pod whose volume has survived, such as 2 for jangada-2.
  fromMember: null
  # Or the PersistentVolumeClaim with a backup.
  claimName: ""
  # Or the s3://BUCKET/PREFIX of a continuous backup.
  s3Url: ""
  # The point to restore from a continuous backup: a revision, a time such as "2026-03-01T13:05:30Z", or latest. If empty, the chart restores a file.
  at: ""
  # The continuous backup's directory in the claim. The release's name if empty.
  directory: ""
  # The file's name. If empty, the newest snapshot of a release with this name, provided that all are from one cluster.
  file: ""
  # More flags for the restore, such as --chain=2. Each restore bumps the revision and marks it compacted, unless you add --keep-revisions.
  flags: []

# Resources of the rollout and backup jobs. A restore gets the resources of a member.
jobResources:
  requests:
    cpu: 100m
    memory: 256Mi
  limits:
    memory: 256Mi

# More labels and annotations for the pods of the members and of the continuous backup. A change restarts these pods.
podLabels: {}
podAnnotations: {}
# The same for the pods of the jobs. A service mesh's sidecar can keep a job from ending, so turn it off here.
jobPodLabels: {}
jobPodAnnotations: {}

# More flags for each member. The chart refuses those that are meant for one member. By default, old revisions stay until they fill the
# quota, and writes then fail. With --auto-compaction-mode=size, the members delete the older half of the history instead.
flags: []

ports:
  client: 2379
  peer: 2380
  metrics: 2381
clusterDomain: cluster.local
nodeSelector: {}
tolerations: []
