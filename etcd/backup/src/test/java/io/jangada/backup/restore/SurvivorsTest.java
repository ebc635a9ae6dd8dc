// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.internal.etcdfiles.SnapshotEdit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SurvivorsTest {
    private record Change(int key, long revision, boolean isDeletion, long lease) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void agreesWithANaiveSearchForAnyNumberOfFiles(long seed, @TempDir Path folder)
            throws IOException {
        Random random = new Random(seed);
        List<Change> history = IntStream.range(0, 300)
                .mapToObj(index -> new Change(random.nextInt(30), index / 5, random.nextInt(3) == 0,
                        random.nextInt(50)))
                .toList();
        long compacted = 10L + random.nextInt(50);

        Survivors survivors = Survivors.of(rows -> {
            for (Change one : history) {
                rows.row(
                        (one.isDeletion
                                ? SnapshotEdit.deletionAt(one.revision, 0)
                                : SnapshotEdit.putAt(one.revision, 0)).asReadOnlyByteBuffer(),
                        KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k" + one.key))
                                .setLease(one.lease).build().toByteString().asReadOnlyByteBuffer());
            }
        }, (seed - 1) << 26, compacted, folder);

        Set<Long> leases = new HashSet<>();
        for (int index = 0; index < history.size(); index++) {
            Change one = history.get(index);
            List<Change> later = history.stream().skip(index + 1L)
                    .filter(other -> other.key == one.key).toList();
            assertThat(survivors.isLive(index)).isEqualTo(!one.isDeletion && later.isEmpty());
            assertThat(survivors.isKept(index)).isEqualTo(one.revision >= compacted
                    || (!one.isDeletion
                            && later.stream().allMatch(other -> other.revision > compacted)));
            if (survivors.isLive(index) && one.lease != 0) {
                leases.add(one.lease);
            }
        }
        assertThat(survivors.leases()).isEqualTo(leases);
        assertThat(folder).isEmptyDirectory();
    }
}
