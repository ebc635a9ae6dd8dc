// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;

/** A message of known length whose parts are made while it is sent. */
public interface LongAnswer {
    /** The length of the encoded message. */
    int bytes();

    /**
     * Makes the next part on another thread, and passes it to {@code part}. An empty part means that the rest cannot be made. All parts
     * together have {@link #bytes}. The caller asks for one part at a time, and not beyond the end. After the call is over, a request may
     * stay without an answer.
     */
    void next(Consumer<ByteString> part);
}
