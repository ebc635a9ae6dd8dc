// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A replicated key-value store that drives the Raft core by hand. */
@org.jspecify.annotations.NullMarked module example.loop {
    requires static org.jspecify;
    requires io.jangada.network;
    requires io.jangada.raft;
    requires io.jangada.wal;
    requires jdk.httpserver;
}
