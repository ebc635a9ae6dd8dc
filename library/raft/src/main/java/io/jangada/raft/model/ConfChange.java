// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

import java.util.List;

/**
 * A change of membership as it is proposed, logged and applied (Raft thesis 4; etcd raftpb:
 * ConfChange and ConfChangeV2). Immutable.
 */
public sealed interface ConfChange {

    /** The application's own data, which is logged with the change. */
    Bytes context();

    /** The steps of the change. */
    List<ConfChangeSingle> changes();

    /**
     * The way in which the change comes into force; always {@link ConfChangeTransition#AUTO} for
     * {@link V1}.
     */
    ConfChangeTransition transition();

    /** The type of the change's log entry. */
    EntryType entryType();

    /**
     * A change in the old format, which has one step.
     *
     * @param id the application's own ID for the change (etcd raftpb: ConfChange.id)
     * @param change the step
     * @param context the application's own data
     */
    record V1(long id, ConfChangeSingle change, Bytes context) implements ConfChange {
        @Override
        public List<ConfChangeSingle> changes() {
            return List.of(change);
        }

        @Override
        public ConfChangeTransition transition() {
            return ConfChangeTransition.AUTO;
        }

        @Override
        public EntryType entryType() {
            return EntryType.CONF_CHANGE;
        }
    }

    /**
     * A change in the new format, with any number of steps. A change without steps and with
     * {@link ConfChangeTransition#AUTO} leaves a joint configuration.
     *
     * @param transition how it comes into force
     * @param changes the steps
     * @param context the application's own data
     */
    record V2(ConfChangeTransition transition, List<ConfChangeSingle> changes, Bytes context)
            implements
                ConfChange {
        public V2 {
            changes = List.copyOf(changes);
        }

        @Override
        public EntryType entryType() {
            return EntryType.CONF_CHANGE_V2;
        }
    }
}
