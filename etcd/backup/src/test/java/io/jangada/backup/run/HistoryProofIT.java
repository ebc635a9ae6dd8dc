// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.chain.FileName;
import io.jangada.backup.history.HistoryProof;
import io.jangada.backup.identity.Doubt;
import io.jangada.backup.restore.Moment;
import io.jangada.toolclient.connection.Connecting;
import io.jangada.toolclient.connection.Credentials;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A chain is the past of a restarted cluster, but not of a copy. A test kills etcd, and closes Jangada. */
class HistoryProofIT extends BackupScenario {
    enum Product {
        JANGADA, ETCD
    }

    @ParameterizedTest
    @EnumSource
    void chainIsThePastOfARestartedClusterButTakesNoMoreSegments(Product product)
            throws IOException {
        use(product == Product.ETCD);
        source.grant(1, ModelledSource.TTL_SECONDS);
        source.txn(List.of(), IntStream.range(0, 60).mapToObj(i -> "k" + i).toList(), 1);
        backUp();
        source.txn(List.of("k1"), List.of("a"), 0);
        source.addOrDeleteUser("early");
        backUp();
        member.compact(source.state().revision());
        source.restart();

        assertThat(doubt(member.side())).isEmpty();
        assertThat(site.job().proof(member.side()).doubtToAppend(site.files.chain(1, 0)))
                .contains(Doubt.NO_RUN);
    }

    @Test
    void chainThatFollowsARestartVouchesForItsPredecessorAfterACompaction() throws IOException {
        source.put("a");
        backUp();
        source.restart();
        backUp();

        member.compact(source.put("a").revision());

        assertThat(doubt(member.side())).isEmpty();
    }

    @Test
    void chainThatBeginsAfterTheCompactionVouchesForNothing() throws IOException {
        source.put("a");
        backUp();
        source.restart();
        member.compact(source.put("a").revision());

        backUp();

        assertThat(doubt(member.side())).contains(Doubt.COMPACTED);
    }

    @ParameterizedTest
    @CsvSource({"JANGADA, OTHER_ORIGIN", "ETCD, OTHER_LOG"})
    void copyWithEqualContentIsRefusedAtAnyAddress(Product product, Doubt inPlace)
            throws IOException {
        use(product == Product.ETCD);
        putMany("a", 10);
        backUp();
        try (OneMember copy = member.copy(0)) {
            assertThat(doubt(copy.side())).contains(Doubt.OTHER_MEMBERS);
        }
        BackupSite.Restored end = site.restore(new Moment.Latest(), 0);
        for (long bump : List.of(0L, 1_000L)) {
            source.restore(end.file(), end.state(), bump);
            source.restart();
            putMany("a", 40);
            assertThat(doubt(member.side())).contains(inPlace);
        }
    }

    @Test
    void forcedClusterIsRefused() throws IOException {
        backUp();
        member.forceNewCluster();
        assertThat(doubt(member.side())).contains(Doubt.OTHER_ORIGIN);
    }

    @Test
    void emptiedClusterThatHasCaughtUpDiffersInItsLastKey() throws IOException {
        List<String> firstPages = IntStream.range(0, 60).mapToObj(i -> "k" + i).toList();
        source.txn(List.of(), firstPages, 0);
        member.put("z", "one");
        backUp();
        emptyAndCatchUp();
        source.txn(List.of(), firstPages, 0);
        member.put("z", "two");

        assertThat(backUp().getReason()).contains(Doubt.OTHER_KEYS.text());
        assertThatThrownBy(site::latest).hasMessageContaining("Choose a chain");
    }

    @Test
    void rolledBackClusterWithEqualKeysDiffersInItsLastEvents() throws IOException {
        source.put("kept");
        ModelledSource.Disk older = source.copyDisk();
        lockAndUnlock("lock-a");
        backUp();
        source.startOn(older);
        source.restart();
        source.restart();
        lockAndUnlock("lock-b");

        assertThat(doubt(member.side())).contains(Doubt.OTHER_KEYS);
        source.put("after");
        assertThat(backUp().getChain()).as("%s", site).isEqualTo(2);
    }

    private void lockAndUnlock(String key) {
        source.put(key);
        source.txn(List.of(key), List.of(), 0);
    }

    @Test
    void equalKeysWithOlderOrOtherUsersAreRefused() throws IOException {
        source.addOrDeleteUser("one");
        backUp();
        emptyAndCatchUp();
        assertThat(doubt(member.side())).contains(Doubt.OTHER_USERS);
        source.addOrDeleteUser("two");
        assertThat(doubt(member.side())).contains(Doubt.OTHER_USERS);
    }

    @Test
    void contentThatCannotBeComparedProvesNothing() throws IOException {
        member.addUsers();
        source = new ModelledSource(member);
        backUp();
        source.restart();
        assertThat(doubt(member.side())).isEmpty();

        try (var client = new EtcdClient(List.of(member.endpoint()), Connecting.plain(60_000),
                new Credentials("app", "secret", ""))) {
            Side app = new Side("cluster", client, System::nanoTime);
            app.workWithoutRoot(Side.ZERO);
            app.connect();
            assertThat(doubt(app)).contains(Doubt.NO_PERMISSION);
        }
        site.damage(site.names().stream().filter(name -> name.kind() == FileName.Kind.SNAPSHOT)
                .findFirst().orElseThrow().toString());
        assertThat(doubt(member.side())).contains(Doubt.NOT_COMPARED);
        member.compact(source.put("a").revision());
        assertThat(doubt(member.side())).contains(Doubt.COMPACTED);
    }

    /* Afterwards the member has no content, but a higher term and index than the chain. */
    private void emptyAndCatchUp() throws IOException {
        long index = member.side().status().getRaftIndex();
        member.empty();
        source = new ModelledSource(member);
        source.restart();
        LongStream.rangeClosed(1, index)
                .forEach(id -> source.grant(id, ModelledSource.TTL_SECONDS));
    }

    private void putMany(String key, int count) {
        IntStream.range(0, count).forEach(_ -> source.put(key));
    }

    private Optional<Doubt> doubt(Side side) throws IOException {
        return new HistoryProof(side, site.files, folder).doubtAsPast(site.files.chain(1, 0),
                site.files.chains());
    }
}
