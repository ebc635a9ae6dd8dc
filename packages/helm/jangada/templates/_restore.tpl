{{/* The ordinal in restore.fromMember, as text; empty if it is not set. */}}
{{- define "jangada.survivor" -}}
{{- if not (kindIs "invalid" (.Values.restore).fromMember) }}{{ int .Values.restore.fromMember }}{{ end }}
{{- end }}

{{/* Not empty if the cluster begins, or began, with a backup or a surviving volume. */}}
{{- define "jangada.isRestored" -}}
{{- if or (.Values.restore).claimName (.Values.restore).s3Url (include "jangada.survivor" .) }}true{{ end }}
{{- end }}

{{/* restore.at, as text; empty if it is not set. Helm would print a large number from a file as 1e+06. */}}
{{- define "jangada.restoreAt" -}}
{{- with (.Values.restore).at }}{{ kindIs "string" . | ternary . (int64 .) }}{{ end }}
{{- end }}

{{/* The restore values that are set, as JSON with sorted keys. */}}
{{- define "jangada.restoreValues" -}}
{{- $set := dict }}
{{- range $name, $value := .Values.restore }}
{{- if $value }}{{ $_ := set $set $name $value }}{{ end }}
{{- end }}
{{- with include "jangada.survivor" . }}{{ $_ := set $set "fromMember" (int .) }}{{ end }}
{{- with include "jangada.restoreAt" . }}{{ $_ := set $set "at" . }}{{ end }}
{{- toJson $set }}
{{- end }}

{{/* The restore values of the installation, as members.yaml records them. Without a record, as from 0.6.0, the present values count. */}}
{{- define "jangada.restoreRecord" -}}
{{- $config := .Release.IsUpgrade | ternary (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-members" .Release.Name)) dict }}
{{- dig "metadata" "annotations" "jangada-restore" (include "jangada.restoreValues" .) $config }}
{{- end }}

{{/* Empty under Argo CD and "helm template". Their lookup returns nothing, not even a list without items. */}}
{{- define "jangada.hasAccess" -}}
{{- if lookup "v1" "PersistentVolumeClaim" .Release.Namespace "" }}true{{ end }}
{{- end }}
