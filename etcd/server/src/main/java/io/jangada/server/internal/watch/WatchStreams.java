// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.watch;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The open streams, in the order in which they began. The watch loop owns them; any thread may call {@link #count}. */
final class WatchStreams {
    private final Set<WatchStream> all = new LinkedHashSet<>();
    /** Written by the watch loop; read by any thread. */
    private volatile int count;

    void add(WatchStream stream) {
        all.add(stream);
        count = all.size();
    }

    void remove(WatchStream stream) {
        all.remove(stream);
        count = all.size();
    }

    /** A copy of the current streams. */
    List<WatchStream> all() {
        return List.copyOf(all);
    }

    /** The number of open streams. Any thread. */
    int count() {
        return count;
    }
}
