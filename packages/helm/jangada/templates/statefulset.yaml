{{- $client := empty .Values.tls.clientSecret | ternary "http" "https" }}
{{- $peer := empty .Values.tls.peerSecret | ternary "http" "https" }}
{{- $host := printf "$(POD_NAME).%s" (include "jangada.domain" .) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ quote .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "jangada.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-members
  replicas: {{ .Values.members }}
  # No member is ready before a majority runs.
  podManagementPolicy: Parallel
  # With Parallel, a RollingUpdate deletes a pod even while another one is down. The rollout job restarts the pods instead.
  updateStrategy:
    type: OnDelete
  minReadySeconds: {{ dig "minReadySeconds" 10 .Values.AsMap }}
  selector:
    matchLabels:
      {{- include "jangada.labels" . | nindent 6 }}
  template:
    metadata:
      {{- include "jangada.podMetadata" (list (include "jangada.labels" .) .Values.podLabels .Values.podAnnotations) | nindent 6 }}
    spec:
      serviceAccountName: {{ .Release.Name }}-member
      # The API server fills each of these two from the other. So a rollback can remove the account only if the chart owns both.
      serviceAccount: {{ .Release.Name }}-member
      {{- include "jangada.pod" . | nindent 6 }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "jangada.labels" . | nindent 20 }}
      containers:
        - name: jangada
          {{- include "jangada.container" . | nindent 10 }}
          command: [/usr/local/bin/etcd]
          args:
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/etcd/data
            - --listen-client-urls={{ $client }}://0.0.0.0:{{ .Values.ports.client }}
            - --advertise-client-urls={{ $client }}://{{ $host }}:{{ .Values.ports.client }}
            - --listen-peer-urls={{ $peer }}://0.0.0.0:{{ .Values.ports.peer }}
            - --initial-advertise-peer-urls={{ $peer }}://{{ $host }}:{{ .Values.ports.peer }}
            - --listen-metrics-urls=http://0.0.0.0:{{ .Values.ports.metrics }}
            - --initial-cluster-token={{ .Release.Namespace }}.{{ .Release.Name }}
            {{- if .Values.tls.clientSecret }}
            - --cert-file=/etc/jangada/client/tls.crt
            - --key-file=/etc/jangada/client/tls.key
            - --trusted-ca-file=/etc/jangada/client/ca.crt
            - --client-cert-auth
            {{- end }}
            {{- if .Values.tls.peerSecret }}
            - --peer-cert-file=/etc/jangada/peer/tls.crt
            - --peer-key-file=/etc/jangada/peer/tls.key
            - --peer-trusted-ca-file=/etc/jangada/peer/ca.crt
            # The reverse DNS may not know the address of a new pod yet.
            - --peer-skip-client-san-verification
            {{- end }}
            {{- range .Values.flags }}
            - {{ quote . }}
            {{- end }}
          # The members are not in this template, so a change of their number restarts no pod.
          envFrom:
            - configMapRef:
                name: {{ .Release.Name }}-members
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # With these two, a member with an empty volume waits until it may found or join a cluster.
            - name: JANGADA_SERVICE_ACCOUNT
              value: /var/run/secrets/kubernetes.io/serviceaccount
            - name: JANGADA_VOLUME
              value: /var/lib/etcd
            - name: JANGADA_SERVER_JAVA_OPTS
              value: {{ quote .Values.javaOptions }}
            # For "kubectl exec ... etcdctl".
            - name: ETCDCTL_ENDPOINTS
              value: {{ empty .Values.tls.clientSecret | ternary "127.0.0.1" (print "https://" $host) }}:{{ .Values.ports.client }}
            {{- if .Values.tls.clientSecret }}
            {{- include "jangada.clientTls" . | nindent 12 }}
            {{- end }}
          ports:
            - name: client
              containerPort: {{ .Values.ports.client }}
            - name: peer
              containerPort: {{ .Values.ports.peer }}
            - name: metrics
              containerPort: {{ .Values.ports.metrics }}
          startupProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 5
            # A day: a pod with an empty volume fails this probe until it may found or join a cluster.
            failureThreshold: 43200
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/etcd
            - name: tmp
              mountPath: /tmp
            {{- range $side, $secret := dict "client" .Values.tls.clientSecret "peer" .Values.tls.peerSecret }}
            {{- if $secret }}
            - name: {{ $side }}
              mountPath: /etc/jangada/{{ $side }}
            {{- end }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- range $side, $secret := dict "client" .Values.tls.clientSecret "peer" .Values.tls.peerSecret }}
        {{- if $secret }}
        - name: {{ $side }}
          secret:
            secretName: {{ quote $secret }}
        {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- include "jangada.volume" . | nindent 8 }}
