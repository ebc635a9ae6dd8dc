// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.SpaceUse;
import io.jangada.api.internal.SpaceUseOrBuilder;
import java.util.ArrayList;
import java.util.List;

/** Sums up keys by name, and keeps the largest sums. The keys of one name must follow each other. For one thread at a time. */
final class Ranking {
    static final int ROWS_MAX = 20;
    static final int NAME_BYTES_MAX = 512;

    /** The largest comes first; of equal ones, the earlier name. */
    private final List<SpaceUse> largest = new ArrayList<>();
    private final SpaceUse.Builder rest = SpaceUse.newBuilder();
    private final SpaceUse.Builder open = SpaceUse.newBuilder();

    /** Counts {@code key} for {@code name}. */
    void add(ByteString name, boolean isPrefix, SpaceUse key) {
        if (!name.equals(open.getName())) {
            closeName();
            open.setName(name).setIsPrefix(isPrefix);
        }
        addTo(open, key);
    }

    /** Ranks the current name, which must have no further keys. */
    void closeName() {
        int place = largest.size();
        while (place > 0 && largest.get(place - 1).getBytes() < open.getBytes()) {
            place--;
        }
        if (place == ROWS_MAX || open.getKeyCount() == 0) {
            addTo(rest, open);
        } else {
            ByteString name = open.getName();
            // A substring alone would keep the whole key in memory.
            largest.add(place,
                    open.setIsCut(name.size() > NAME_BYTES_MAX).setName(ByteString.copyFrom(
                            name.substring(0, Math.min(name.size(), NAME_BYTES_MAX))
                                    .asReadOnlyByteBuffer()))
                            .build());
        }
        if (largest.size() > ROWS_MAX) {
            addTo(rest, largest.removeLast());
        }
        open.clear();
    }

    List<SpaceUse> largest() {
        return List.copyOf(largest);
    }

    /** The sum of the closed names that are not among the largest. */
    SpaceUse rest() {
        return rest.build();
    }

    static void addTo(SpaceUse.Builder sum, SpaceUseOrBuilder more) {
        sum.setBytes(sum.getBytes() + more.getBytes())
                .setCurrentBytes(sum.getCurrentBytes() + more.getCurrentBytes())
                .setHistoryBytes(sum.getHistoryBytes() + more.getHistoryBytes())
                .setDeletedBytes(sum.getDeletedBytes() + more.getDeletedBytes())
                .setKeyCount(sum.getKeyCount() + more.getKeyCount())
                .setVersionCount(sum.getVersionCount() + more.getVersionCount());
    }
}
