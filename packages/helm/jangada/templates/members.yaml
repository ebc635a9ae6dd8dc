# Only a member with an empty volume uses these variables. Once the cluster exists, the rollout job adds
# ETCD_INITIAL_CLUSTER_STATE: existing. Empty members then found no other cluster, even if all volumes are lost.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-members
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "jangada.labels" . | nindent 4 }}
  annotations:
    # The restore values of the installation. An upgrade refuses others.
    jangada-restore: {{ include "jangada.restoreRecord" . | quote }}
data:
  ETCD_INITIAL_CLUSTER: {{ include "jangada.initialCluster" . | quote }}
  {{- if include "jangada.isRestored" . }}
  ETCD_INITIAL_CLUSTER_STATE: existing
  {{- end }}
