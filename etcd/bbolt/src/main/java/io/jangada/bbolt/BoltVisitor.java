// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Receives the content of a file in key order. If it throws, the reading stops, and the caller gets
 * the exception.
 */
public interface BoltVisitor {
    /** Begins the bucket {@code name}, in ISO-8859-1. Its rows follow, if there are any. */
    void bucket(String name) throws IOException;

    /**
     * Receives a row. The rows of a bucket come in ascending order of unsigned bytes.
     *
     * @param key read-only, and valid only during the call; at least 1 byte
     * @param value read-only, and valid only during the call
     */
    void row(ByteBuffer key, ByteBuffer value) throws IOException;
}
