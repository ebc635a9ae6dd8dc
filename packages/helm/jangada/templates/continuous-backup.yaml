{{- $name := include "jangada.continuousBackup" . }}
{{- if $name }}
{{- $backup := .Values.continuousBackup }}
{{- $labels := include "jangada.jobLabels" (list . "continuous-backup") }}
{{- $s3 := and $backup.s3Url .Values.s3 | default dict }}
{{- /* To continue its chain after a rolling restart, the backup must reach each member. */}}
{{- $hosts := include "jangada.memberHosts" . | fromJsonArray }}
{{- $client := dict "Values" .Values "Release" .Release "Chart" .Chart "Hosts" $hosts "S3" $s3 "Resources" ($backup.resources | default .Values.resources) }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  replicas: 1
  # A second pod could wait for ever for a volume that only one node can mount.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      {{- $labels | nindent 6 }}
  template:
    metadata:
      {{- include "jangada.podMetadata" (list $labels .Values.podLabels .Values.podAnnotations) | nindent 6 }}
    spec:
      automountServiceAccountToken: false
      {{- include "jangada.s3Account" $s3 | indent 6 }}
      {{- include "jangada.pod" . | nindent 6 }}
      containers:
        - name: backup
          {{- if $backup.claimName }}
          command: [bash, -c, 'mkdir -p -m 700 "$1" && exec jangada backup run "$@"', backup]
          {{- else }}
          command: [/usr/local/bin/jangada, backup, run]
          {{- end }}
          args:
            - {{ $backup.s3Url | default (print "/backups/" .Release.Name) | quote }}
            - --metrics-address=0.0.0.0:{{ .Values.ports.metrics }}
            {{- range $backup.flags }}
            - {{ quote . }}
            {{- end }}
          ports:
            - name: metrics
              containerPort: {{ .Values.ports.metrics }}
          # This must not depend on the cluster: "helm --wait" starts the rollout job only once this pod is ready.
          # That job then waits until the backup works.
          readinessProbe:
            httpGet:
              path: /metrics
              port: metrics
            timeoutSeconds: 5
          {{- include "jangada.s3Secret" $s3 | indent 10 }}
          {{- include "jangada.client" $client | nindent 10 }}
            {{- include "jangada.s3Mounts" $s3 | indent 12 }}
            {{- if $backup.claimName }}
            - {name: backups, mountPath: /backups}
            {{- end }}
      volumes:
        {{- include "jangada.clientVolumes" . | nindent 8 }}
        {{- include "jangada.s3Volumes" $s3 | indent 8 }}
        {{- with $backup.claimName }}
        - name: backups
          persistentVolumeClaim:
            claimName: {{ quote . }}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  clusterIP: None
  # A pod that fails must stay a target of Prometheus.
  publishNotReadyAddresses: true
  selector:
    {{- $labels | nindent 4 }}
  ports:
    - name: metrics
      port: {{ .Values.ports.metrics }}
{{- end }}
