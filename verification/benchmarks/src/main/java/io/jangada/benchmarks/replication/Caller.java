// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

/** The thread that makes the proposals. */
enum Caller {
    /** One thread of the application. */
    THREAD,
    /** The system's own thread, in the callback of an earlier proposal. */
    CALLBACK;

    /** Takes {@code group} over, and returns the group to which a closed loop proposes. */
    ReplicatedGroup calling(ReplicatedGroup group) {
        return switch (this) {
            case THREAD -> ClientThread.start(group);
            case CALLBACK -> group;
        };
    }
}
