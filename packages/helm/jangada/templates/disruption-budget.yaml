{{- if gt (int .Values.members) 1 }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ quote .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "jangada.labels" . | nindent 4 }}
spec:
  # A majority.
  minAvailable: {{ add1 (div .Values.members 2) }}
  selector:
    matchLabels:
      {{- include "jangada.labels" . | nindent 6 }}
{{- end }}
