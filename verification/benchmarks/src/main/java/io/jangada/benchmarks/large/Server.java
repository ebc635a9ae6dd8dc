// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

import java.nio.file.Path;
import java.util.List;

/** The command lines of etcd, or of a build of Jangada, and the first port of its members. */
record Server(String name, String program, int basePort) {
    boolean isEtcd() {
        return name.equals("etcd");
    }

    /* By default, etcd keeps 5,000 entries in memory. During the fill, they would take 1 GB. */
    List<String> serve() {
        return isEtcd()
                ? List.of(program, "--snapshot-catchup-entries=1000")
                : List.of(program, "server");
    }

    List<String> save(Path file) {
        return List.of(tool("etcdctl"), "snapshot", "save", file.toString());
    }

    List<String> restore(Path file) {
        return List.of(tool("etcdutl"), "snapshot", "restore", file.toString());
    }

    private String tool(String ofEtcd) {
        return isEtcd() ? Path.of(program).resolveSibling(ofEtcd).toString() : program;
    }
}
