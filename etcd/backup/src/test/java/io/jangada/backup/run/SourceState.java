// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import com.google.common.collect.Maps;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.server.internal.etcdfiles.SnapshotEdit;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Side;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The content of a cluster, with the TTLs of its leases and the names of its users. */
record SourceState(long revision, Map<String, KeyValue> keys, Map<Long, Long> leases,
        Set<String> users) {
    SourceState {
        keys = Map.copyOf(keys);
        leases = Map.copyOf(leases);
        users = Set.copyOf(users);
    }

    static SourceState of(OneMember member) {
        Side side = member.side();
        return new SourceState(side.revision(),
                Maps.uniqueIndex(member.keys().getKvsList(), key -> key.getKey().toStringUtf8()),
                LeaseReader.ttls(side, LeaseReader.ids(side)), Set.copyOf(side.userNames()));
    }

    static SourceState of(SnapshotContent snapshot) {
        Map<String, KeyValue> keys = new HashMap<>();
        snapshot.history((position, value) -> {
            KeyValue row = KeyValue.parseFrom(value);
            if (SnapshotEdit.isDeletion(position)) {
                keys.remove(row.getKey().toStringUtf8());
            } else if (!row.getKey().isEmpty()) { // A revision bump has a row without a key.
                keys.put(row.getKey().toStringUtf8(), row);
            }
        });
        return new SourceState(snapshot.revision(), keys, snapshot.leases(),
                snapshot.users().getUsersList().stream().map(user -> user.getName().toStringUtf8())
                        .collect(Collectors.toSet()));
    }

    boolean hasKeysOf(SourceState other) {
        return revision == other.revision && keys.equals(other.keys);
    }

    Set<Long> leasesOfKeys() {
        return keys.values().stream().map(KeyValue::getLease).filter(id -> id != 0)
                .collect(Collectors.toSet());
    }
}
