// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.jangada.server.error.EtcdError;

/** A call whose answer is read and sent in parts. The thread of {@link LongRanges} calls all methods. */
interface LongCall {
    /** Starts the call. Returns false if it is already over. */
    boolean begin();

    void refuse(EtcdError error);

    /** Reads the next part, which the client port has asked for. */
    void makePart();

    /** Closes the view of the store. */
    void release();
}
