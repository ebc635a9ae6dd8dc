{{- $client := empty .Values.tls.clientSecret | ternary "http" "https" }}
{{- $peer := empty .Values.tls.peerSecret | ternary "http" "https" }}
{{- $host := printf "$(POD_NAME).%s" (include "jangada.domain" .) }}
{{- $cluster := include "jangada.initialCluster" . }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if not (has (printf "--initial-cluster=%s" $cluster) (first .spec.template.spec.containers).args) }}
{{- fail "members, ports.peer, clusterDomain and TLS between members cannot change: install a new release, and copy the data" }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "jangada.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-members
  replicas: {{ .Values.members }}
  # No member is ready before a majority runs.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 10
  selector:
    matchLabels:
      {{- include "jangada.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "jangada.labels" . | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      # Their variables, such as JANGADA_PORT, look like flags.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "jangada.labels" . | nindent 20 }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      containers:
        - name: jangada
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          command: [/usr/local/bin/etcd]
          # A member with an empty volume needs no other flags: the others notice the loss, and send it the data.
          args:
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/etcd/data
            - --listen-client-urls={{ $client }}://0.0.0.0:{{ .Values.ports.client }}
            - --advertise-client-urls={{ $client }}://{{ $host }}:{{ .Values.ports.client }}
            - --listen-peer-urls={{ $peer }}://0.0.0.0:{{ .Values.ports.peer }}
            - --initial-advertise-peer-urls={{ $peer }}://{{ $host }}:{{ .Values.ports.peer }}
            - --listen-metrics-urls=http://0.0.0.0:{{ .Values.ports.metrics }}
            - --initial-cluster={{ $cluster }}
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
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: JANGADA_JAVA_OPTS
              value: {{ quote .Values.javaOptions }}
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
            failureThreshold: 300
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
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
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
            secretName: {{ $secret }}
        {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
