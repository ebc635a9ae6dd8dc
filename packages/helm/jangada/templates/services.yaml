apiVersion: v1
kind: Service
metadata:
  name: {{ quote .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "jangada.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "jangada.labels" . | nindent 4 }}
  ports:
    - name: client
      port: {{ .Values.ports.client }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-members
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "jangada.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # The members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "jangada.labels" . | nindent 4 }}
  ports:
    - name: peer
      port: {{ .Values.ports.peer }}
    - name: metrics
      port: {{ .Values.ports.metrics }}
