// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

/** The kind of an entry's data. The ordinal is raftpb's number (etcd raftpb: EntryType). */
public enum EntryType {
    /** A command for the state machine; empty in a new leader's first entry. */
    NORMAL,
    /** One change of membership in the old format (etcd raftpb: ConfChange). */
    CONF_CHANGE,
    /** A change of membership in the new format (etcd raftpb: ConfChangeV2). */
    CONF_CHANGE_V2
}
