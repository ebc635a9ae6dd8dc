// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.status.internal;

import io.jangada.raftnode.StateComparison;
import io.jangada.raftnode.StateWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** See {@link StateComparison}. */
public record StateChecksums(long index, Map<Long, Long> checksums,
        Set<Long> missing) implements StateComparison {
    public StateChecksums {
        checksums = Collections.unmodifiableMap(new TreeMap<>(checksums));
        missing = Collections.unmodifiableSet(new TreeSet<>(missing));
    }

    /** The checksum of {@code state}. Blocks. */
    public static long of(StateWriter state) throws IOException {
        CRC32C crc = new CRC32C();
        state.writeTo(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
        return crc.getValue();
    }

    @Override
    public Set<Long> differing() {
        Set<Long> differing = new TreeSet<>(checksums.keySet());
        differing.removeIf(member -> 2 * Collections.frequency(checksums.values(),
                checksums.get(member)) > checksums.size());
        return differing;
    }
}
