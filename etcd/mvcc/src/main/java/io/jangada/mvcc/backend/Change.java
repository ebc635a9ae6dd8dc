// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.backend;

import com.google.protobuf.ByteString;

/** The change of one row. */
public sealed interface Change {
    /** Sets the row to {@code value}. */
    record Put(ByteString value) implements Change {}

    /** Removes the row. */
    record Delete() implements Change {}
}
