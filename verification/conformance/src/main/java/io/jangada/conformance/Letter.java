// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.conformance;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.StorageAppend;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;

/** An item in the test cluster's common queue. */
sealed interface Letter {
    /** The receiving node. */
    long to();

    /** The name of the item's type. */
    String type();

    /** The item's text in traces. */
    String text();

    /** Whether the item never leaves its process. */
    boolean isLocal();

    /** A message from a core to another one or to itself. */
    record Peer(Message message) implements Letter {
        @Override
        public long to() {
            return message.to();
        }

        @Override
        public String type() {
            return Text.type(message);
        }

        @Override
        public String text() {
            return Text.message(message);
        }

        @Override
        public boolean isLocal() {
            return message.from() == message.to();
        }
    }

    /** An event from a node's append thread. */
    record Appended(long to, LocalEvent.StorageAppended event,
            Snapshot snapshot) implements Letter {
        static Appended of(long to, StorageAppend append, LocalEvent.StorageAppended event) {
            return new Appended(to, event, append.snapshot());
        }

        @Override
        public String type() {
            return "MsgStorageAppendResp";
        }

        @Override
        public String text() {
            return Text.storageAppended(to, event, snapshot);
        }

        @Override
        public boolean isLocal() {
            return true;
        }
    }

    /** An event from a node's apply thread. */
    record Applied(long to, LocalEvent.StorageApplied event) implements Letter {
        @Override
        public String type() {
            return "MsgStorageApplyResp";
        }

        @Override
        public String text() {
            return Text.storageApplied(to, event);
        }

        @Override
        public boolean isLocal() {
            return true;
        }
    }
}
