{{- define "jangada.memberAccount" -}}
name: {{ .Release.Name }}-member
namespace: {{ quote .Release.Namespace }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "jangada.memberAccount" . | nindent 2 }}
---
# Before the members found a cluster, they look for volumes that may hold data.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "jangada.memberAccount" . | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ quote .Release.Name }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "jangada.memberAccount" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ .Release.Name }}-member
subjects:
  - kind: ServiceAccount
    {{- include "jangada.memberAccount" . | nindent 4 }}
