{{- if and .Release.IsInstall (include "jangada.isRestored" .) }}
{{- $restore := .Values.restore }}
{{- $s3 := and $restore.s3Url .Values.s3 | default dict }}
{{- $survivor := include "jangada.survivor" . }}
{{- $pod := printf "%s-%d" .Release.Name (int $survivor) }}
{{- $url := include "jangada.peerUrl" (list . (int $survivor)) }}
{{- if not $survivor }}
# The StatefulSet finds this claim by its name.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $pod }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "jangada.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "-1"
    # By default, Helm would first delete a claim of this name.
    helm.sh/hook-delete-policy: hook-failed
spec:
  {{- include "jangada.volume" . | nindent 2 }}
---
{{- end }}
# Restores a cluster of one member, and the rollout job adds the others. So only one node needs the volume with the backups, and all
# members get the same moment.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "jangada.jobPrefix" . }}-restore
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "jangada.jobLabels" (list . "restore") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      {{- include "jangada.jobPodMetadata" (list . "restore") | nindent 6 }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      {{- include "jangada.s3Account" $s3 | indent 6 }}
      {{- include "jangada.pod" . | nindent 6 }}
      containers:
        - name: restore
          {{- include "jangada.container" . | nindent 10 }}
          {{- if $survivor }}
          command: [bash, -c, {{ .Files.Get "scripts/continue.bash" | quote }}, continue]
          args:
            - /var/lib/etcd/data
          {{- else if $restore.at }}
          command: [/usr/local/bin/jangada, backup, restore]
          args:
            - {{ $restore.s3Url | default (print "/backups/" ($restore.directory | default .Release.Name)) | quote }}
            - {{ include "jangada.restoreAt" $ | printf "--at=%s" | quote }}
          {{- else }}
          workingDir: /backups
          command: [bash, -c, {{ .Files.Get "scripts/restore.bash" | quote }}, restore]
          args:
            - {{ quote .Release.Name }}
            - {{ $restore.file | default "" | quote }}
          {{- end }}
            - --name={{ $pod }}
            {{- if not $survivor }}
            - --data-dir=/var/lib/etcd/data
            {{- end }}
            - --initial-advertise-peer-urls={{ $url }}
            - --initial-cluster={{ $pod }}={{ $url }}
            - --initial-cluster-token={{ .Release.Namespace }}.{{ .Release.Name }}
            {{- range $restore.flags }}
            - {{ quote . }}
            {{- end }}
          {{- include "jangada.s3Secret" $s3 | indent 10 }}
          {{- with include "jangada.s3Variables" $s3 }}
          env:
            {{- indent 12 . }}
          {{- end }}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
            {{- if $restore.claimName }}
            - {name: backups, mountPath: /backups, readOnly: true}
            {{- end }}
            {{- include "jangada.s3Mounts" $s3 | indent 12 }}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-{{ $pod }}
        {{- with $restore.claimName }}
        - name: backups
          persistentVolumeClaim:
            claimName: {{ quote . }}
        {{- end }}
        {{- include "jangada.s3Volumes" $s3 | indent 8 }}
        - {name: tmp, emptyDir: {}}
{{- end }}
