// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Checks recorded histories of a store that numbers its writes, such as etcd. */
module io.jangada.checker {
    // Annotations for compilers and readers; they have no effect at run time.
    requires static org.jspecify;
    // Only io.jangada.checker.json uses it. No public type refers to it.
    requires com.google.gson;

    exports io.jangada.checker;
    exports io.jangada.checker.cycle;
    exports io.jangada.checker.etcd;
    exports io.jangada.checker.history;
    exports io.jangada.checker.json;
    exports io.jangada.checker.linear;
    exports io.jangada.checker.report;
    exports io.jangada.checker.revision;
    exports io.jangada.checker.watch;
}
