# This file continues the ClusterConfiguration of docs/server/kubeadm.md.
imageRepository: localhost:5000
controlPlaneEndpoint: 192.0.2.11:6443
dns: {disabled: true}
proxy: {disabled: true}
# On a busy machine, these components would lose their leases and evict pods.
controllerManager:
  extraArgs:
    - {name: leader-elect, value: "false"}
    - {name: node-monitor-grace-period, value: 5m}
scheduler:
  extraArgs:
    - {name: leader-elect, value: "false"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.11}
nodeRegistration: {imagePullPolicy: Never, taints: [], ignorePreflightErrors: [all]}
patches: {directory: /etc/kubeadm/patches}
timeouts: {controlPlaneComponentHealthCheck: 10m, kubernetesAPICall: 5m}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
oomScoreAdj: 0
failSwapOn: false
resolvConf: ""
evictionHard: {memory.available: 0%, nodefs.available: 0%, nodefs.inodesFree: 0%, imagefs.available: 0%, imagefs.inodesFree: 0%}
# A node could not pull a deleted image again.
imageGCHighThresholdPercent: 100
