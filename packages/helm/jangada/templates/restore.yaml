{{- if and .Release.IsInstall (.Values.restore).claimName }}
{{- $url := include "jangada.peerUrl" (list . 0) }}
# The StatefulSet finds this claim by its name.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ .Release.Name }}-0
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
# Restores a cluster of one member, and the rollout job adds the others. So only one node needs the volume with the backups.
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
      labels:
        {{- include "jangada.jobLabels" (list . "restore") | nindent 8 }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      {{- include "jangada.pod" . | nindent 6 }}
      containers:
        - name: restore
          {{- include "jangada.container" . | nindent 10 }}
          command: [bash, -c, {{ .Files.Get "scripts/restore.bash" | quote }}, restore]
          args:
            - {{ quote .Release.Name }}
            - {{ .Values.restore.file | default "" | quote }}
            - --name={{ .Release.Name }}-0
            - --data-dir=/var/lib/etcd/data
            - --initial-advertise-peer-urls={{ $url }}
            - --initial-cluster={{ .Release.Name }}-0={{ $url }}
            - --initial-cluster-token={{ .Release.Namespace }}.{{ .Release.Name }}
            {{- range .Values.restore.flags }}
            - {{ quote . }}
            {{- end }}
          workingDir: /backups
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
            - {name: backups, mountPath: /backups, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-{{ .Release.Name }}-0
        - name: backups
          persistentVolumeClaim:
            claimName: {{ quote .Values.restore.claimName }}
        - {name: tmp, emptyDir: {}}
{{- end }}
