// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.internal;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Reads the live bytes of a view's keys in steps, in ascending order of keys. One thread at a time may use it; each method may block. */
public interface KeySpaces {
    /**
     * Reads at least one more version, and goes on while {@code hasTime}. Passes each finished key to {@code found}.
     *
     * @return whether there is more to read
     */
    boolean step(BooleanSupplier hasTime, Consumer<KeySpace> found);

    /** The live bytes of the whole view. They may be wrong while the store has not counted its bytes. */
    long inUseBytes();

    /** The part of those bytes that belongs to no key: the leases, and the pages of an empty database. */
    long overheadBytes();
}
