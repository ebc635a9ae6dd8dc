// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Reads and writes files in bbolt's format, in which etcd stores its state. */
module io.jangada.bbolt {
    // Annotations for compilers and readers; they have no effect at run time.
    requires static org.jspecify;

    exports io.jangada.bbolt;
}
