// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.history;

import com.google.common.hash.Hashing;
import io.jangada.api.mvcc.KeyValue;
import java.math.BigInteger;

/** The sum of the SHA-256 of keys, each with its value, revisions, version and lease. Their order does not matter. For one thread. */
public final class KeyDigest {
    private BigInteger sum = BigInteger.ZERO;

    public void add(KeyValue key) {
        sum = sum.add(new BigInteger(1, Hashing.sha256().hashBytes(key.toByteArray()).asBytes()));
    }

    public boolean matches(KeyDigest other) {
        return sum.equals(other.sum);
    }
}
