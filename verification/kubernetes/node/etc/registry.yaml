version: 0.1
http: {addr: "localhost:5000"}
storage:
  filesystem: {rootdirectory: /var/lib/registry}
