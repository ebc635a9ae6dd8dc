// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import io.jangada.cli.Program;
import java.util.List;

/** A program under test, and the command that starts one of its members. */
record Server(String name, List<String> command) {

    Server {
        command = List.copyOf(command);
    }

    static Server jangada() {
        return new Server("Jangada", List.of(Program.path(), "server"));
    }

    static Server etcd(String program) {
        return new Server("etcd", List.of(program));
    }
}
