{{- /*
Refuses restore values that the chart cannot obey. Makes no object.

The values may be left over from an earlier restore, and the volumes may hold the only copy of the newest writes. So no message advises
deleting a volume.
*/}}
{{- $survivor := include "jangada.survivor" . }}
{{- with .Values.restore }}
{{- if $survivor }}
{{- if or .claimName .s3Url .at .file .directory }}
{{- fail "set either restore.fromMember or the values that name a backup, not both" }}
{{- end }}
{{- else if and .at .file }}
{{- fail "set either restore.at for a continuous backup, or restore.file for a snapshot, not both" }}
{{- else if and (or .s3Url .directory) (not .at) }}
{{- fail "restore.s3Url and restore.directory need restore.at: a time, a revision, or latest" }}
{{- else if and .at (not .claimName) (not .s3Url) }}
{{- fail "restore.at needs restore.claimName or restore.s3Url" }}
{{- else if and .directory (not .claimName) }}
{{- fail "restore.directory needs restore.claimName" }}
{{- else if and (or .file .flags) (not .claimName) (not .s3Url) }}
{{- fail "restore.file and restore.flags need restore.claimName" }}
{{- end }}
{{- end }}

{{- $manual := "follow docs/server/kubernetes-disasters.md" }}
{{- $needsAccess := "a restore needs \"helm install\" with access to the cluster" }}
{{- if and .Release.IsInstall (include "jangada.isRestored" .) }}
{{- $others := list }}
{{- range without (include "jangada.membersMax" . | int | until | toStrings) $survivor }}
{{- with lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%s" $.Release.Name .) }}
{{- $others = append $others .metadata.name }}
{{- end }}
{{- end }}
{{- if $others }}
{{- fail (cat (empty $survivor | ternary "a restore needs new volumes," (printf "restore.fromMember uses only volume %s," $survivor))
  (printf "but Helm finds claims that may hold the newest data: %s." (join ", " $others))
  "To continue with that data, install without the restore values. To restore," $manual) }}
{{- else if $survivor }}
{{- if ge (int $survivor) (int .Values.members) }}
{{- fail (cat (printf "restore.fromMember is %s, but must be below members, which is %v:" $survivor .Values.members)
  "install with more members, and lower the number afterwards") }}
{{- end }}
{{- if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-%s" .Release.Name $survivor)) }}
{{- fail (printf "restore.fromMember is %s, but Helm finds no claim data-%s-%s; %s" $survivor .Release.Name $survivor $needsAccess) }}
{{- end }}
{{- if lookup "v1" "Pod" .Release.Namespace (printf "%s-%s" .Release.Name $survivor) }}
{{- fail (printf "the pod %s-%s still exists: wait until it has stopped" .Release.Name $survivor) }}
{{- end }}
{{- else if .Values.restore.s3Url }}
{{- /* Argo CD would restore in each sync. */}}
{{- if not (include "jangada.hasAccess" .) }}
{{- fail $needsAccess }}
{{- end }}
{{- else if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace .Values.restore.claimName) }}
{{- fail (printf "restore.claimName is %q, but Helm finds no such claim; %s" .Values.restore.claimName $needsAccess) }}
{{- end }}
{{- end }}

{{- if and .Release.IsUpgrade (include "jangada.isRestored" .) }}
{{- $given := include "jangada.restoreValues" . }}
{{- $recorded := include "jangada.restoreRecord" . }}
{{- if ne $given $recorded }}
{{- fail (cat (printf "the restore values are %s," $given)
  (printf "but the release was installed with %s," (eq $recorded "{}" | ternary "none" $recorded))
  "and an upgrade cannot restore. To keep the cluster's data, upgrade without the restore values. To restore," $manual) }}
{{- end }}
{{- /* After a failed restore, Helm has a release but none of its objects. "helm upgrade --install" then skips the restore job. */}}
{{- $config := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-members" .Release.Name) }}
{{- if and (not $config) (not (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name)) (include "jangada.hasAccess" .) }}
{{- fail (printf "the restore values are %s, but an upgrade cannot repeat a failed restore: uninstall, and %s" $given $manual) }}
{{- end }}
{{- end }}
