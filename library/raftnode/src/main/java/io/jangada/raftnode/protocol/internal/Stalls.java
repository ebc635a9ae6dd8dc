// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

/**
 * The parts of a host that have work and make no progress. Immutable.
 *
 * @param disk whether the log's disk hangs
 * @param apply whether state machines block all apply threads
 */
public record Stalls(boolean disk, boolean apply) {
    public static final Stalls NONE = new Stalls(false, false);

    public boolean any() {
        return disk || apply;
    }
}
