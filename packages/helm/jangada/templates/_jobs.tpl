{{/* Takes a list: the context, and the job's task. The services and the disruption budget must not take a job's pod for a member. */}}
{{- define "jangada.jobLabels" -}}
app.kubernetes.io/name: jangada-{{ last . }}
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
{{- end }}

{{/* Takes a list: the context, and the job's task. */}}
{{- define "jangada.jobPodMetadata" -}}
{{- $values := (first .).Values }}
{{- include "jangada.podMetadata" (list (include "jangada.jobLabels" .) $values.jobPodLabels $values.jobPodAnnotations) }}
{{- end }}

{{/* The beginning of a job's name. Kubernetes allows 63 characters for a Job, and 52 for a CronJob. */}}
{{- define "jangada.jobPrefix" -}}
{{- if le (len .Release.Name) 45 }}{{ .Release.Name }}{{ else }}{{ trunc 37 .Release.Name }}{{ sha256sum .Release.Name | trunc 8 }}{{ end }}
{{- end }}

{{/* The name of the continuous backup's Deployment and Service; empty if the release has none. */}}
{{- define "jangada.continuousBackup" -}}
{{- if or (.Values.continuousBackup).claimName (.Values.continuousBackup).s3Url }}{{ include "jangada.jobPrefix" . }}-continuous-backup{{ end }}
{{- end }}

{{/* The container of a client of the cluster. It ends with the list of mounts. The context may also have Hosts, Resources and S3. */}}
{{- define "jangada.client" -}}
{{- $scheme := empty .Values.tls.clientSecret | ternary "http" "https" }}
{{- $endpoints := list }}
{{- range .Hosts | default (list (include "jangada.serviceHost" .)) }}
{{- $endpoints = append $endpoints (printf "%s://%s:%v" $scheme . $.Values.ports.client) }}
{{- end -}}
{{ include "jangada.container" . }}
resources: {{ toJson (.Resources | default .Values.jobResources | default .Values.resources) }}
env:
  - name: ETCDCTL_ENDPOINTS
    value: {{ join "," $endpoints }}
  {{- if .Values.tls.clientSecret }}
  {{- include "jangada.clientTls" . | nindent 2 }}
  {{- end }}
  {{- with (.Values.auth).rootSecret }}
  - name: ETCDCTL_USER
    valueFrom:
      secretKeyRef: {name: {{ quote . }}, key: username{{ if $.IsEarly }}, optional: true{{ end }}}
  - name: ETCDCTL_PASSWORD
    valueFrom:
      secretKeyRef: {name: {{ quote . }}, key: password{{ if $.IsEarly }}, optional: true{{ end }}}
  {{- end }}
  {{- with .S3 }}{{ include "jangada.s3Variables" . | indent 2 }}{{ end }}
volumeMounts:
  - {name: tmp, mountPath: /tmp}
  {{- if .Values.tls.clientSecret }}
  - {name: client, mountPath: /etc/jangada/client}
  {{- end }}
{{- end }}

{{- define "jangada.clientTls" -}}
- {name: ETCDCTL_CACERT, value: /etc/jangada/client/ca.crt}
- {name: ETCDCTL_CERT, value: /etc/jangada/client/tls.crt}
- {name: ETCDCTL_KEY, value: /etc/jangada/client/tls.key}
{{- end }}

{{- define "jangada.clientVolumes" -}}
- {name: tmp, emptyDir: {}}
{{- with .Values.tls.clientSecret }}
- name: client
  secret:
    secretName: {{ quote . }}
    {{- if $.IsEarly }}
    optional: true
    {{- end }}
{{- end }}
{{- end }}

{{/* Takes a list: the context, and "rollout" or "shrink". */}}
{{- define "jangada.rolloutPod" -}}
{{- /* In the first sync of Argo CD, the shrink job may run before the secrets exist. It needs none then. */}}
{{- $top := set (pick (first .) "Values" "Release" "Chart" "Capabilities") "IsEarly" (eq (last .) "shrink") -}}
metadata:
  {{- include "jangada.jobPodMetadata" . | nindent 2 }}
spec:
  restartPolicy: OnFailure
  serviceAccountName: {{ $top.Release.Name }}-rollout
  {{- include "jangada.pod" $top | nindent 2 }}
  containers:
    - name: {{ last . }}
      command: [/usr/local/bin/jangada, kubernetes-rollout]
      args:
        - --release={{ $top.Release.Name }}
        - --members={{ $top.Values.members }}
        - --service-account=/var/run/secrets/kubernetes.io/serviceaccount
        {{- range until (include "jangada.membersMax" . | int) }}
        - --peer-url={{ include "jangada.peerUrl" (list $top .) }}
        {{- end }}
        {{- if eq (last .) "shrink" }}
        - --shrink
        {{- else }}
        {{- with include "jangada.continuousBackup" $top }}
        - --continuous-backup={{ . }}
        {{- end }}
        {{- end }}
      {{- include "jangada.client" $top | nindent 6 }}
  volumes:
    {{- include "jangada.clientVolumes" $top | nindent 4 }}
{{- end }}

{{/* The host names of the members, as JSON. */}}
{{- define "jangada.memberHosts" }}
{{- $hosts := list }}
{{- range until (int .Values.members) }}
{{- $hosts = append $hosts (printf "%s-%d.%s" $.Release.Name . (include "jangada.domain" $)) }}
{{- end }}
{{- toJson $hosts }}
{{- end }}

{{- define "jangada.serviceHost" }}
{{- printf "%s.%s.svc.%s" .Release.Name .Release.Namespace .Values.clusterDomain }}
{{- end }}
