// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The changes that one batch makes to the stored rows of a {@link SessionTable}. A row's last change counts. Belongs to the apply loop. */
public final class ChangedRows {
    private final Map<Bytes, Bytes> put = new LinkedHashMap<>();
    private final Set<Bytes> deleted = new LinkedHashSet<>();

    void put(Bytes key, Bytes value) {
        deleted.remove(key);
        put.put(key, value);
    }

    void delete(Bytes key) {
        put.remove(key);
        deleted.add(key);
    }

    public Map<Bytes, Bytes> putRows() {
        return Collections.unmodifiableMap(put);
    }

    public Set<Bytes> deletedRows() {
        return Collections.unmodifiableSet(deleted);
    }
}
