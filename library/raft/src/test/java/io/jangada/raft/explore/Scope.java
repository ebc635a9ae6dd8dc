// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.explore;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The setup and the bounds of an exploration. All members start with empty logs.
 *
 * @param voters the initial voters among the members 1, 2 and 3
 * @param change the one change of membership that a leader may propose
 * @param disk whether a member may go on while its disk writes
 * @param limits the bounds of the exploration
 * @param fault the bug to inject
 */
record Scope(ConfState voters, Optional<ConfChange> change, Disk disk, Limits limits,
        Supplier<Fault> fault) {

    static final int MEMBERS = 3;

    /** When writes are done. */
    enum Disk {
        /** Each write finishes before the next input, unless the member crashes first. */
        FAST,
        /** A write is a step of its own, with other inputs before it. */
        SLOW
    }

    /**
     * The bounds of an exploration.
     *
     * @param terms the highest term for which a member campaigns
     * @param entries the log length at which a leader stops proposing
     * @param crashes how many times members crash
     * @param heartbeats how many times leaders send heartbeats
     */
    record Limits(int terms, int entries, int crashes, int heartbeats) {}

    static Scope ofVoters(Long... voters) {
        return new Scope(ConfState.ofVoters(List.of(voters)), Optional.empty(), Disk.FAST,
                new Limits(3, 3, 1, 1), () -> Fault.NONE);
    }

    Scope changing(ConfChange proposed) {
        return new Scope(voters, Optional.of(proposed), disk, limits, fault);
    }

    Scope slowDisk() {
        return new Scope(voters, change, Disk.SLOW, limits, fault);
    }

    Scope within(Limits other) {
        return new Scope(voters, change, disk, other, fault);
    }

    Scope broken(Supplier<Fault> by) {
        return new Scope(voters, change, disk, limits, by);
    }
}
