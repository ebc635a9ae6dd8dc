// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/** The reason why a leader appends an empty entry in place of a proposed change of membership. */
public sealed interface ConfChangeRefusal {
    /**
     * An earlier change may not be applied yet.
     *
     * @param index the last index at which the log may have a change
     * @param applied the last applied index
     */
    record Pending(long index, long applied) implements ConfChangeRefusal {}

    /** The configuration is joint. The group must leave it first. */
    record MustLeaveJoint() implements ConfChangeRefusal {}

    /** The change leaves a joint configuration, but the configuration is not joint. */
    record NotJoint() implements ConfChangeRefusal {}

    /**
     * The change does not fit the current configuration: for example, it would leave no voter, or
     * it has the same member twice. (etcd raft appends such a change, and all members fail when
     * they apply it.)
     *
     * @param explanation the reason in words
     */
    record Impossible(String explanation) implements ConfChangeRefusal {}
}
