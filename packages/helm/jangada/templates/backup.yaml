{{- if (.Values.backup).schedule }}
{{- /* With the service alone, "snapshot save" would accept a member that has no quorum. */}}
{{- $hosts := prepend (include "jangada.memberHosts" . | fromJsonArray) (include "jangada.serviceHost" .) }}
{{- $client := dict "Values" .Values "Release" .Release "Chart" .Chart "Hosts" $hosts }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "jangada.jobPrefix" . }}-backup
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "jangada.jobLabels" (list . "backup") | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A job that hangs would keep all later ones from starting.
      activeDeadlineSeconds: 3600
      template:
        metadata:
          {{- include "jangada.jobPodMetadata" (list . "backup") | nindent 10 }}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          {{- include "jangada.pod" . | nindent 10 }}
          containers:
            - name: backup
              command: [bash, -c, {{ .Files.Get "scripts/backup.bash" | quote }}, backup]
              args: [{{ quote .Release.Name }}, {{ .Values.backup.keep | default 24 | quote }}]
              workingDir: /backups
              {{- include "jangada.client" $client | nindent 14 }}
                - {name: backups, mountPath: /backups}
          volumes:
            {{- include "jangada.clientVolumes" . | nindent 12 }}
            - name: backups
              persistentVolumeClaim:
                claimName: {{ quote .Values.backup.claimName }}
{{- end }}
