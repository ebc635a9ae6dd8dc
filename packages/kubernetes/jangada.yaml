---
# Source: jangada/templates/disruption-budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: jangada
  namespace: default
  labels:
    app.kubernetes.io/name: jangada
    app.kubernetes.io/instance: "jangada"
spec:
  # A majority.
  minAvailable: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: jangada
      app.kubernetes.io/instance: "jangada"

---
# Source: jangada/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: jangada
  namespace: default
  labels:
    app.kubernetes.io/name: jangada
    app.kubernetes.io/instance: "jangada"
spec:
  selector:
    app.kubernetes.io/name: jangada
    app.kubernetes.io/instance: "jangada"
  ports:
    - name: client
      port: 2379
---
# Source: jangada/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: jangada-members
  namespace: default
  labels:
    app.kubernetes.io/name: jangada
    app.kubernetes.io/instance: "jangada"
spec:
  clusterIP: None
  # The members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: jangada
    app.kubernetes.io/instance: "jangada"
  ports:
    - name: peer
      port: 2380
    - name: metrics
      port: 2381

---
# Source: jangada/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: jangada
  namespace: default
  labels:
    app.kubernetes.io/name: jangada
    app.kubernetes.io/instance: "jangada"
spec:
  serviceName: jangada-members
  replicas: 3
  # No member is ready before a majority runs.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: jangada
      app.kubernetes.io/instance: "jangada"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: jangada
        app.kubernetes.io/instance: "jangada"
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
                    app.kubernetes.io/name: jangada
                    app.kubernetes.io/instance: "jangada"
      containers:
        - name: jangada
          image: jangada:0.1.0-SNAPSHOT
          command: [/usr/local/bin/etcd]
          # A member with an empty volume needs no other flags: the others notice the loss, and send it the data.
          args:
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/etcd/data
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD_NAME).jangada-members.default.svc.cluster.local:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD_NAME).jangada-members.default.svc.cluster.local:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --initial-cluster=jangada-0=http://jangada-0.jangada-members.default.svc.cluster.local:2380,jangada-1=http://jangada-1.jangada-members.default.svc.cluster.local:2380,jangada-2=http://jangada-2.jangada-members.default.svc.cluster.local:2380
            - --initial-cluster-token=default.jangada
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: JANGADA_JAVA_OPTS
              value: ""
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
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
            limits:
              memory: 1536Mi
            requests:
              cpu: 500m
              memory: 1536Mi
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
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 8Gi
