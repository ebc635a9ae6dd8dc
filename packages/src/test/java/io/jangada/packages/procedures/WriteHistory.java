// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The acknowledged writes of a release. Throws as soon as they cannot come from one cluster that keeps them all. Thread-safe: synchronized. */
final class WriteHistory {
    /** Empty before the first write, and absent in release 0.7.0. */
    private static final Pattern HISTORY_LABEL = Pattern.compile(",history=\"(\\w*)\"");

    private final NavigableMap<Long, String> keysByRevision = new TreeMap<>();
    private final Map<String, Long> newestByPod = new HashMap<>();
    private final Set<String> clusterIds = new HashSet<>();
    private final Set<String> origins = new HashSet<>();
    private final Set<String> historyIds = new HashSet<>();

    /**
     * An acknowledged transaction that wrote a new key, and read an earlier key.
     *
     * @param earlierRevision the revision of the earlier key; 0 if the member did not find it
     */
    record Write(String pod, String clusterId, String key, long revision, long earlierRevision) {}

    /** The revision and key of the newest write. Before the first write, they are 0 and a key that does not exist. */
    synchronized Map.Entry<Long, String> newest() {
        return keysByRevision.isEmpty() ? Map.entry(0L, "none") : keysByRevision.lastEntry();
    }

    /** Adds a write that read the key of {@code earlierRevision}, which was the {@link #newest} when the write began. */
    synchronized void add(Write write, long earlierRevision) {
        newestByPod.put(write.pod(), Math.max(write.revision(), newestOf(write.pod())));
        clusterIds.add(write.clusterId());
        assertThat(clusterIds).as("cluster IDs after %s", write).hasSize(1);
        assertThat(write.earlierRevision()).as("the earlier write, as %s read it", write)
                .isEqualTo(earlierRevision);
        assertThat(keysByRevision.put(write.revision(), write.key()))
                .as("another key with the revision of %s", write).isNull();
    }

    /** The highest revision that {@code pod} has acknowledged. Its log has all writes up to there. */
    synchronized long newestOf(String pod) {
        return newestByPod.getOrDefault(pod, 0L);
    }

    synchronized void addOrigin(String origin) {
        Matcher history = HISTORY_LABEL.matcher(origin);
        if (history.find() && !history.group(1).isEmpty()) {
            historyIds.add(history.group(1));
        }
        origins.add(history.replaceFirst(""));
        assertThat(origins).as("origins").hasSize(1);
        assertThat(historyIds).as("history IDs").hasSizeLessThan(2);
    }

    synchronized NavigableMap<Long, String> writes() {
        return new TreeMap<>(keysByRevision);
    }

    /** Allows one new cluster, which must have all writes up to {@code revision}. Call this while no member runs. */
    synchronized void expectRestoreTo(long revision) {
        keysByRevision.tailMap(revision, false).clear();
        assertThat(keysByRevision).as("writes to restore").isNotEmpty();
        newestByPod.clear();
        clusterIds.clear();
        origins.clear();
        historyIds.clear();
    }
}
