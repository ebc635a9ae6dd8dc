{{- define "jangada.labels" -}}
app.kubernetes.io/name: jangada
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* A pod's name and this make the pod's host name. */}}
{{- define "jangada.domain" -}}
{{ .Release.Name }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Takes a list: the context, and a pod's ordinal. */}}
{{- define "jangada.peerUrl" -}}
{{- $top := first . }}
{{- $scheme := empty $top.Values.tls.peerSecret | ternary "http" "https" }}
{{- $scheme }}://{{ $top.Release.Name }}-{{ last . }}.{{ include "jangada.domain" $top }}:{{ $top.Values.ports.peer }}
{{- end }}

{{- define "jangada.initialCluster" -}}
{{- range $i := until (int .Values.members) }}
{{- if $i }},{{ end }}
{{- $.Release.Name }}-{{ $i }}={{ include "jangada.peerUrl" (list $ $i) }}
{{- end }}
{{- end }}

{{/* The most members that values.schema.json allows. */}}
{{- define "jangada.membersMax" }}7{{ end }}

{{/* The pods' user; empty if OpenShift chooses it. An installed release keeps its user, who owns the files. */}}
{{- define "jangada.user" -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name | dig "spec" "template" "spec" "securityContext" "runAsUser" 0 }}
{{- $usual := .Capabilities.APIVersions.Has "security.openshift.io/v1" | ternary 0 65532 }}
{{- with coalesce .Values.runAsUser $installed $usual }}{{ int64 . }}{{ end }}
{{- end }}

{{/* Takes a list: the chart's labels as text, and the user's labels and annotations. */}}
{{- define "jangada.podMetadata" -}}
labels:
  {{- first . | nindent 2 }}
  {{- range $key, $value := index . 1 }}
  {{ quote $key }}: {{ quote $value }}
  {{- end }}
{{- with index . 2 }}
annotations: {{ toJson . }}
{{- end }}
{{- end }}

{{/* What all pods have in common. */}}
{{- define "jangada.pod" -}}
# Their variables, such as JANGADA_PORT, look like flags.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- with include "jangada.user" . }}
  runAsUser: {{ . }}
  runAsGroup: {{ . }}
  fsGroup: {{ . }}
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- end }}

{{/* What all containers have in common. */}}
{{- define "jangada.container" -}}
{{- $tag := kindIs "invalid" .Values.image.tag | ternary "" (toString .Values.image.tag) -}}
image: {{ printf "%s:%s" .Values.image.repository ($tag | default .Chart.AppVersion) | quote }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* The claim of a member's volume. */}}
{{- define "jangada.volume" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.storage.className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests:
    storage: {{ toJson .Values.storage.size }}
{{- end }}

{{/* Not empty if the values protect the client port, but neither protect the peer port nor accept that it is open. */}}
{{- define "jangada.exposesPeerPort" -}}
{{- if and (or .Values.tls.clientSecret (.Values.auth).rootSecret) (not .Values.tls.peerSecret) (not .Values.tls.allowOpenPeerPort) }}true{{ end }}
{{- end }}
