// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

/** The kind of a step. The ordinal is raftpb's number (etcd raftpb: ConfChangeType). */
public enum ConfChangeType {
    /** Makes a new member or a learner a voter. */
    ADD_NODE,
    /** Removes the member. */
    REMOVE_NODE,
    /** Does not change the configuration; the change's context has data for the application. */
    UPDATE_NODE,
    /** Makes a new member or a voter a learner. */
    ADD_LEARNER_NODE
}
