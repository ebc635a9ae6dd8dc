{{- /*
Refuses what values.schema.json cannot see. Makes no object. restore-checks.yaml checks the restore values.

With --reuse-values, Helm takes the defaults of the installed chart. So all templates must do without the values that an earlier chart
lacks: minReadySeconds, tls.allowOpenPeerPort, auth, backup, continuousBackup, s3, restore, jobResources, runAsUser, and the pods' labels and annotations.
*/}}
{{- if or (gt (len .Release.Name) 52) (contains "." .Release.Name) }}
{{- fail (printf "the release is called %q, but Kubernetes allows its StatefulSet at most 52 characters, and no dot: choose a different release name" .Release.Name) }}
{{- end }}
{{- /* --set keeps a whole number as it is. In a file, 1.0 and 010 have already become 1 and 8. */}}
{{- if kindIs "float64" .Values.image.tag }}
{{- fail (printf "image.tag was read as the number %v: quote it, or use --set-string" .Values.image.tag) }}
{{- end }}
{{- if ne (values .Values.ports | toStrings | uniq | len) 3 }}
{{- fail (printf "ports.client, ports.peer and ports.metrics must differ: %s" (toJson .Values.ports)) }}
{{- end }}
{{- /* An upgrade cannot turn peer TLS on, so NOTES.txt only warns there. */}}
{{- if and .Release.IsInstall (include "jangada.exposesPeerPort" .) }}
{{- fail (cat "tls.clientSecret and auth.rootSecret need tls.peerSecret: without it, any pod can read and write all keys through the peer port."
  "If a network policy protects that port, or the release already runs without peer TLS, set tls.allowOpenPeerPort=true") }}
{{- end }}
{{- if and (.Values.backup).schedule (not .Values.backup.claimName) }}
{{- fail "backup.schedule needs backup.claimName" }}
{{- end }}
{{- range $name, $values := pick .Values.AsMap "continuousBackup" "restore" }}
{{- if and $values.claimName $values.s3Url }}
{{- fail (printf "set either %s.claimName or %s.s3Url, not both" $name $name) }}
{{- end }}
{{- end }}
{{- with .Values.continuousBackup }}
{{- if and .flags (not .claimName) (not .s3Url) }}
{{- fail "continuousBackup.flags needs continuousBackup.claimName or continuousBackup.s3Url" }}
{{- end }}
{{- end }}
{{- if and (.Values.s3 | default dict | values | compact) (not (.Values.continuousBackup).s3Url) (not (.Values.restore).s3Url) }}
{{- fail "the values in s3 need continuousBackup.s3Url or restore.s3Url" }}
{{- end }}
{{- range $name, $labels := pick .Values.AsMap "podLabels" "jobPodLabels" }}
{{- range $key, $_ := pick ($labels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
{{- fail (printf "%s has %q, but the chart selects its pods by that label: remove it" $name $key) }}
{{- end }}
{{- end }}

{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $container := $installed | dig "spec" "template" "spec" "containers" (list dict) | first }}
{{- range $flag := .Values.flags }}
{{- if regexMatch "^--?force-new-cluster($|=(1|t|T))" $flag }}
{{- fail (printf "flags has %q, which would make each pod a cluster of its own: to continue from one volume, install with restore.fromMember" $flag) }}
{{- end }}
{{- if and (include "jangada.survivor" $) $.Release.IsInstall (regexMatch "^--?(data|wal)-dir($|=)" $flag) }}
{{- fail (printf "flags has %q, but restore.fromMember finds the data only in the chart's default data directory" $flag) }}
{{- end }}
{{- /* A release that already runs with such a flag keeps it. */}}
{{- if and (regexMatch "^--?(name|config-file|initial-cluster|initial-cluster-state|initial-advertise-peer-urls|discovery[a-z-]*)($|=)" $flag) (not (has $flag ($container.args | default list))) }}
{{- fail (printf "flags has %q, but the chart gives each member its name and peers: remove the flag" $flag) }}
{{- end }}
{{- end }}

{{- with $installed }}
{{- $url := include "jangada.peerUrl" (list $ 0) | replace (printf "//%s-0." $.Release.Name) "//$(POD_NAME)." }}
{{- if not (has (printf "--initial-advertise-peer-urls=%s" $url) $container.args) }}
{{- fail "ports.peer, clusterDomain and TLS between members cannot change after the installation: to change them, restore a backup into a new release" }}
{{- end }}
{{- /* Such pods cannot talk to upgraded ones. Only the charts up to 0.5.0 name no service account. Your own image tag says nothing. */}}
{{- if or (not .spec.template.spec.serviceAccountName) (regexMatch ":0[.]6[.]0-SNAPSHOT(@|$)" $container.image) }}
{{- fail "the pods run release 0.6.0 or earlier, which cannot form a cluster with this release: upgrade to the chart and image of 0.7.0 first, or uninstall, and install again on the same volumes" }}
{{- end }}
{{- end }}
