// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.MessageLite;
import io.jangada.server.internal.error.EtcdError;

/** The result of an entry, the same on every member. */
public sealed interface ApplyResult {

    /** The length of the answer in bytes. */
    int bytes();

    /**
     * The entry was applied.
     *
     * @param response the answer; its header has at most the revision
     * @param revision the store's revision after the entry
     */
    record Done(MessageLite response, long revision) implements ApplyResult {
        @Override
        public int bytes() {
            return response.getSerializedSize();
        }
    }

    /**
     * The entry was refused and changed nothing.
     *
     * @param error the reason
     */
    record Rejected(EtcdError error) implements ApplyResult {
        @Override
        public int bytes() {
            return 0;
        }
    }
}
