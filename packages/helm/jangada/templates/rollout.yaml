# Adds the missing members, and restarts the outdated pods one after the other. It waits as long as a pod is down.
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* A Job cannot change, and "helm template" always has revision 1. */}}
  name: {{ include "jangada.jobPrefix" . }}-rollout-{{ list .Release.Revision .Chart.Version .Values | toJson | sha256sum | trunc 8 }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "jangada.jobLabels" (list . "rollout") | nindent 4 }}
spec:
  # Each drain of its node counts as a failure.
  backoffLimit: 100
  template:
    {{- include "jangada.rolloutPod" (list . "rollout") | nindent 4 }}
