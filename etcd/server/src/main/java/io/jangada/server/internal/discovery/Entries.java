// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.discovery;

import io.jangada.api.mvcc.KeyValue;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The members that have registered, in the order of their registration. The first {@code size} of them form the cluster. Immutable.
 *
 * @param size the size of the new cluster
 * @param revision of the registry at which the members were read
 * @param inOrder the registered members, the oldest first
 */
record Entries(int size, long revision, List<KeyValue> inOrder) {
    Entries {
        inOrder = inOrder.stream().filter(entry -> entry.getValue().toStringUtf8().contains("="))
                .sorted(Comparator.comparingLong(KeyValue::getCreateRevision)).toList();
    }

    /** Whether the cluster is complete without the member that registers as {@code key}. */
    boolean isFullWithout(String key) {
        return isComplete() && cluster().stream()
                .noneMatch(entry -> entry.getKey().toStringUtf8().equals(key));
    }

    /** Whether enough members have registered. */
    boolean isComplete() {
        return inOrder.size() >= size;
    }

    /** All members in the form of {@code --initial-cluster}. Only valid if {@link #isComplete}. */
    String initialCluster() {
        return cluster().stream().map(entry -> entry.getValue().toStringUtf8().strip())
                .collect(Collectors.joining(","));
    }

    private List<KeyValue> cluster() {
        return inOrder.subList(0, size);
    }
}
