---
# Source: jangada/templates/disruption-budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "jangada"
  namespace: "default"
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
# Source: jangada/templates/member-account.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: jangada-member
  namespace: "default"
---
# Source: jangada/templates/rollout-account.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: jangada-rollout
  namespace: "default"
  annotations:
    argocd.argoproj.io/sync-wave: "-2"
---
# Source: jangada/templates/members.yaml
# Only a member with an empty volume uses these variables. Once the cluster exists, the rollout job adds
# ETCD_INITIAL_CLUSTER_STATE: existing. Empty members then found no other cluster, even if all volumes are lost.
apiVersion: v1
kind: ConfigMap
metadata:
  name: jangada-members
  namespace: "default"
  labels:
    app.kubernetes.io/name: jangada
    app.kubernetes.io/instance: "jangada"
  annotations:
    # The restore values of the installation. An upgrade refuses others.
    jangada-restore: "{}"
data:
  ETCD_INITIAL_CLUSTER: "jangada-0=http://jangada-0.jangada-members.default.svc.cluster.local:2380,jangada-1=http://jangada-1.jangada-members.default.svc.cluster.local:2380,jangada-2=http://jangada-2.jangada-members.default.svc.cluster.local:2380"

---
# Source: jangada/templates/member-account.yaml
# Before the members found a cluster, they look for volumes that may hold data.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: jangada-member
  namespace: "default"
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: ["jangada"]
    verbs: [get]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list]
---
# Source: jangada/templates/rollout-account.yaml
# The jobs can change only the objects of this release.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: jangada-rollout
  namespace: "default"
  annotations:
    argocd.argoproj.io/sync-wave: "-2"
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: ["jangada"]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods, persistentvolumeclaims]
    verbs: [list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [jangada-members]
    verbs: [get, update]
  - apiGroups: [""]
    resources: [pods]
    resourceNames: ["jangada-0","jangada-1","jangada-2","jangada-3","jangada-4","jangada-5","jangada-6"]
    verbs: [delete]
  - apiGroups: [""]
    resources: [pods/eviction]
    resourceNames: ["jangada-0","jangada-1","jangada-2","jangada-3","jangada-4","jangada-5","jangada-6"]
    verbs: [create]
  # The first member is never removed.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    resourceNames: ["data-jangada-1","data-jangada-2","data-jangada-3","data-jangada-4","data-jangada-5","data-jangada-6"]
    verbs: [get, update, delete]
---
# Source: jangada/templates/member-account.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: jangada-member
  namespace: "default"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: jangada-member
subjects:
  - kind: ServiceAccount
    name: jangada-member
    namespace: "default"

---
# Source: jangada/templates/rollout-account.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: jangada-rollout
  namespace: "default"
  annotations:
    argocd.argoproj.io/sync-wave: "-2"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: jangada-rollout
subjects:
  - kind: ServiceAccount
    name: jangada-rollout
    namespace: "default"

---
# Source: jangada/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: "jangada"
  namespace: "default"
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
  namespace: "default"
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
  name: "jangada"
  namespace: "default"
  labels:
    app.kubernetes.io/name: jangada
    app.kubernetes.io/instance: "jangada"
spec:
  serviceName: jangada-members
  replicas: 3
  # No member is ready before a majority runs.
  podManagementPolicy: Parallel
  # With Parallel, a RollingUpdate deletes a pod even while another one is down. The rollout job restarts the pods instead.
  updateStrategy:
    type: OnDelete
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
      serviceAccountName: jangada-member
      # The API server fills each of these two from the other. So a rollback can remove the account only if the chart owns both.
      serviceAccount: jangada-member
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
          image: "jangada:0.8.0-SNAPSHOT"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: [/usr/local/bin/etcd]
          args:
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/etcd/data
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD_NAME).jangada-members.default.svc.cluster.local:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD_NAME).jangada-members.default.svc.cluster.local:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --initial-cluster-token=default.jangada
          # The members are not in this template, so a change of their number restarts no pod.
          envFrom:
            - configMapRef:
                name: jangada-members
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
              value: ""
            # For "kubectl exec ... etcdctl".
            - name: ETCDCTL_ENDPOINTS
              value: 127.0.0.1:2379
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
            limits:
              memory: 1536Mi
            requests:
              cpu: 500m
              memory: 1536Mi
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
            storage: "8Gi"
---
# Source: jangada/templates/rollout.yaml
# Adds the missing members, and restarts the outdated pods one after the other. It waits as long as a pod is down.
apiVersion: batch/v1
kind: Job
metadata:
  name: jangada-rollout
  namespace: "default"
  labels:
    app.kubernetes.io/name: jangada-rollout
    app.kubernetes.io/instance: "jangada"
  annotations:
    # Each change replaces the job, which then finds out by itself what to do.
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-output-log-policy: hook-failed
    # PostSync would wait for ready pods, but a new pod is ready only after this job has added its member.
    argocd.argoproj.io/hook: Sync
spec:
  # Each drain of its node counts as a failure.
  backoffLimit: 100
  # "helm uninstall" deletes no hooks.
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        app.kubernetes.io/name: jangada-rollout
        app.kubernetes.io/instance: "jangada"
    spec:
      restartPolicy: OnFailure
      serviceAccountName: jangada-rollout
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
      containers:
        - name: rollout
          command: [/usr/local/bin/jangada, kubernetes-rollout]
          args:
            - --release=jangada
            - --members=3
            - --service-account=/var/run/secrets/kubernetes.io/serviceaccount
            - --peer-url=http://jangada-0.jangada-members.default.svc.cluster.local:2380
            - --peer-url=http://jangada-1.jangada-members.default.svc.cluster.local:2380
            - --peer-url=http://jangada-2.jangada-members.default.svc.cluster.local:2380
            - --peer-url=http://jangada-3.jangada-members.default.svc.cluster.local:2380
            - --peer-url=http://jangada-4.jangada-members.default.svc.cluster.local:2380
            - --peer-url=http://jangada-5.jangada-members.default.svc.cluster.local:2380
            - --peer-url=http://jangada-6.jangada-members.default.svc.cluster.local:2380
          image: "jangada:0.8.0-SNAPSHOT"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources: {"limits":{"memory":"256Mi"},"requests":{"cpu":"100m","memory":"256Mi"}}
          env:
            - name: ETCDCTL_ENDPOINTS
              value: http://jangada.default.svc.cluster.local:2379
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}

