// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.mvcc.KeyValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests that docs/server/differences.md contains the current table of differences. If it does not, copy the table from this test's message. */
class KnownDifferenceTest {

    @Test
    void documentContainsTheTable() throws Exception {
        Path module = Path.of(System.getProperty("basedir", "."));
        String document = Files.readString(module.resolve("../../docs/server/differences.md"));
        String table = KnownDifference.TABLE + Arrays.stream(KnownDifference.values())
                .map(KnownDifference::row).filter(row -> !row.isEmpty())
                .collect(Collectors.joining("\n")) + "\n";
        int begin = document.indexOf(KnownDifference.TABLE);
        assertThat(begin).as("place of the table").isPositive();
        assertThat(document.substring(begin).lines().takeWhile(line -> line.startsWith("|"))
                .collect(Collectors.joining("\n")) + "\n").isEqualTo(table);
    }

    @Test
    void knownDifferenceDoesNotHideAnotherOne() {
        Call call = Call.of(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKeysOnly(true)
                .build());
        KeyValue leased = KeyValue.newBuilder().setVersion(1).setLease(7).build();
        KeyValue bare = leased.toBuilder().clearLease().build();
        assertThat(KnownDifference.KEYS_ONLY_LEASE.covers(call, answer(leased), answer(bare)))
                .isTrue();
        assertThat(KnownDifference.KEYS_ONLY_LEASE.covers(call, answer(leased),
                answer(bare.toBuilder().setVersion(2).build()))).isFalse();
        assertThat(KnownDifference.KEYS_ONLY_LEASE.covers(
                Call.of(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance()),
                answer(leased), answer(bare))).isFalse();
    }

    @Test
    void theDifferencesOfOldEtcdExcuseNothingWithTheCurrentOne() {
        Counterpart old = counterpart("etcd Version: 3.4.23\n").orElseThrow();
        Counterpart current = counterpart("etcd Version: 3.7.1\n").orElseThrow();

        assertThat(KnownDifference.values()).allMatch(old::has);
        assertThat(current.has(KnownDifference.KEYS_ONLY_LEASE)).isFalse();
        assertThat(current.has(KnownDifference.SORT_TIES)).isTrue();
    }

    @Test
    void neitherAnotherVersionNorJangadaItselfIsACounterpart() {
        assertThat(counterpart("etcd Version: 3.5.21\n")).isEmpty();
        assertThat(counterpart("etcd Version: 3.7.1\nJangada Version: 1\n")).isEmpty();
    }

    private static Optional<Counterpart> counterpart(String version) {
        return Counterpart.of(Path.of("etcd"), version);
    }

    private static Answer answer(KeyValue kv) {
        return Answer.of(List.of(RangeResponse.newBuilder().addKvs(kv).build()), Status.OK);
    }
}
