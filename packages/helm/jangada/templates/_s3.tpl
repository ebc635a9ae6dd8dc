{{/* The parts of a pod that reaches S3. Each takes the value s3. */}}

{{- define "jangada.s3Account" }}
{{- with .serviceAccountName }}
serviceAccountName: {{ quote . }}
# Unless the chart owns this alias, the API server restores a removed account from it.
serviceAccount: {{ quote . }}
{{- end }}
{{- end }}

{{- define "jangada.s3Secret" }}
{{- with .credentialsSecret }}
envFrom:
  - secretRef: {name: {{ quote . }}}
{{- end }}
{{- end }}

{{/* Unlike flags, variables also reach the commands of "kubectl exec". */}}
{{- define "jangada.s3Variables" }}
{{- with .endpoint }}
- {name: JANGADA_S3_ENDPOINT, value: {{ quote . }}}
{{- end }}
{{- with .region }}
- {name: JANGADA_S3_REGION, value: {{ quote . }}}
{{- end }}
{{- with .addressingStyle }}
- {name: JANGADA_S3_ADDRESSING_STYLE, value: {{ quote . }}}
{{- end }}
{{- with .sse }}
- {name: JANGADA_S3_SSE, value: {{ quote . }}}
{{- end }}
{{- with .kmsKeyId }}
- {name: JANGADA_S3_KMS_KEY_ID, value: {{ quote . }}}
{{- end }}
{{- with .stsEndpoint }}
- {name: AWS_ENDPOINT_URL_STS, value: {{ quote . }}}
{{- end }}
{{- if .caSecret }}
- {name: JANGADA_S3_CACERT, value: /etc/jangada/s3/ca.crt}
{{- end }}
{{- end }}

{{- define "jangada.s3Mounts" }}
{{- if .caSecret }}
- {name: s3, mountPath: /etc/jangada/s3}
{{- end }}
{{- end }}

{{- define "jangada.s3Volumes" }}
{{- with .caSecret }}
- name: s3
  secret:
    secretName: {{ quote . }}
    items: [{key: ca.crt, path: ca.crt}]
{{- end }}
{{- end }}
