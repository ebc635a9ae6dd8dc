// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.tracker;

/** The way in which a leader sends entries to a member (etcd raft: tracker.StateType). */
public enum ProgressState {
    /** The leader does not know where the logs match. It finds out with one append at a time. */
    PROBE,
    /** The leader sends appends without waiting for answers, until the window is full. */
    REPLICATE,
    /** A snapshot is on its way, and the leader sends nothing else. */
    SNAPSHOT
}
