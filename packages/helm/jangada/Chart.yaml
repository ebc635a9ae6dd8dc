apiVersion: v2
name: jangada
description: A replicated key-value store with the etcd v3 API
version: 0.8.0-SNAPSHOT
appVersion: 0.8.0-SNAPSHOT
