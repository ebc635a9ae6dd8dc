{{- $pods := list }}
{{- $claims := list }}
{{- range until (include "jangada.membersMax" . | int) }}
{{- $pods = printf "%s-%d" $.Release.Name . | append $pods }}
{{- $claims = printf "data-%s-%d" $.Release.Name . | append $claims }}
{{- end }}
{{- define "jangada.account" -}}
name: {{ .Release.Name }}-rollout
namespace: {{ quote .Release.Namespace }}
{{- end }}
{{- define "jangada.accountMetadata" -}}
{{ include "jangada.account" . }}
annotations:
  argocd.argoproj.io/sync-wave: "-2"
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "jangada.accountMetadata" . | nindent 2 }}
---
# The jobs can change only the objects of this release.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "jangada.accountMetadata" . | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ quote .Release.Name }}]
    verbs: [get]
  {{- with include "jangada.continuousBackup" . }}
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [{{ quote . }}]
    verbs: [get]
  {{- end }}
  - apiGroups: [""]
    resources: [pods, persistentvolumeclaims]
    verbs: [list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ .Release.Name }}-members]
    verbs: [get, update]
  - apiGroups: [""]
    resources: [pods]
    resourceNames: {{ toJson $pods }}
    verbs: [delete]
  - apiGroups: [""]
    resources: [pods/eviction]
    resourceNames: {{ toJson $pods }}
    verbs: [create]
  # The first member is never removed.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    resourceNames: {{ toJson (rest $claims) }}
    verbs: [get, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "jangada.accountMetadata" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ .Release.Name }}-rollout
subjects:
  - kind: ServiceAccount
    {{- include "jangada.account" . | nindent 4 }}
