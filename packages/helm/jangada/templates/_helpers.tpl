{{- define "jangada.labels" -}}
app.kubernetes.io/name: jangada
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* A pod's name and this make the pod's host name. */}}
{{- define "jangada.domain" -}}
{{ .Release.Name }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "jangada.initialCluster" -}}
{{- $scheme := empty .Values.tls.peerSecret | ternary "http" "https" }}
{{- range $i := until (int .Values.members) }}
{{- if $i }},{{ end }}
{{- $name := printf "%s-%d" $.Release.Name $i }}
{{- $name }}={{ $scheme }}://{{ $name }}.{{ include "jangada.domain" $ }}:{{ $.Values.ports.peer }}
{{- end }}
{{- end }}
