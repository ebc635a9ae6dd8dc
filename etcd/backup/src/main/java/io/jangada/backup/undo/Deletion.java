// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import com.google.protobuf.ByteString;
import io.jangada.api.mvcc.Event;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Changes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The keys of a range that one revision has deleted.
 *
 * @param samples the first keys, as text for a terminal
 * @param hasNamespace whether one of the keys is the selected Kubernetes Namespace
 */
record Deletion(long revision, int count, String samples, boolean hasNamespace) {

    private static final int SAMPLES_MAX = 3;
    private static final int SAMPLE_BYTES_MAX = 200;

    /** Empty if the revision's {@code events} delete no selected key. */
    static Optional<Deletion> of(long revision, List<Event> events,
            LiveKeys cluster) {
        List<ByteString> keys = events.stream().filter(event -> !Changes.isPut(event))
                .map(event -> event.getKv().getKey()).filter(cluster::selects).toList();
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Deletion(revision, keys.size(), keys.stream().limit(SAMPLES_MAX)
                .map(Deletion::sample)
                .collect(Collectors.joining(", ", "", keys.size() > SAMPLES_MAX ? ", ..." : "")),
                keys.stream().anyMatch(cluster::isNamespace)));
    }

    private static String sample(ByteString key) {
        return key.size() > SAMPLE_BYTES_MAX
                ? GoText.quoted(key.substring(0, SAMPLE_BYTES_MAX)) + "..."
                : GoText.quoted(key);
    }
}
