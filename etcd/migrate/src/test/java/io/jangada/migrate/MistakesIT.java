// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.server.internal.apply.Fences;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.reader.LeaseReader;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One test for each mistake of an operator. */
@Tag("thorough")
@Tag("moves")
class MistakesIT extends TwoClusters {
    MistakesIT(@TempDir Path folder) throws IOException {
        super(folder);
    }

    /** The follower stands still meanwhile, so no failed call warns it. */
    @ParameterizedTest
    @CsvSource({"0, DIVERGED", "3, DIVERGED", "4, UNPROVEN"})
    void restoredSourceChangesNothingAtTheStandby(long compacted, String state) throws IOException {
        Path backup = etcd.backUp();
        grant(etcd, 7, 3_600);
        etcd.put("owner", "alice");
        MoveCommand follower = follow(etcd);
        RangeResponse before = jangada.keys();
        whileStopped(follower, () -> {
            etcd.restore(backup, 0);
            etcd.put("owner", "bob");
            etcd.put("work of", "bob");
            if (compacted > 0) {
                etcd.compact(compacted);
            }
        });

        assertThat(follower.fails()).contains("state: " + state);
        assertThat(jangada.keys()).isEqualTo(before);
        assertThat(jangada.side().compactRevision()).isOne();
        assertThat(LeaseReader.ids(jangada.side())).containsExactly(7L);
        run("switch", etcd).fails();
        run("switch --force", etcd).succeeds();
        assertRefuses(etcd, "corrupt cluster");
        assertThat(jangada.put("work of", "alice")).isEqualTo(4);
    }

    @Test
    void restoredSourceDeletesNoUsersOfTheStandby() throws IOException {
        Path backup = etcd.backUp();
        etcd.addUsers();
        follow(etcd).close();
        etcd.restore(backup, 0);

        assertThat(run("follow", etcd).fails())
                .contains("user or role changes that the source does not have");
    }

    @Test
    void gapAfterARestartOfTheSourceNeedsTheOperatorsWordForThatRevision() throws IOException {
        follow(etcd).close();
        etcd.compact(etcd.put("in the first gap", ""));
        follow(etcd).close();
        etcd.compact(etcd.put("in the second gap", ""));
        etcd.stop();
        etcd.start();

        assertThat(run("follow --trust-revision 2", etcd).fails())
                .contains("follow --trust-revision 3");
        caughtUp(command("follow --trust-revision 3", etcd).start());
        assertThat(jangada.keys().getKvsList()).isEqualTo(etcd.keys().getKvsList());
    }

    /** Seed 31: the hashes showed the difference, but a forced switch relied on the standby's record, and refused. */
    @Test
    void wrongTrustIsFoundAndLeavesAWayOut() throws IOException {
        follow(etcd).close();
        etcd.empty();
        etcd.put("k000", "other");
        etcd.compact(etcd.put("later", ""));

        assertThat(run("follow --trust-revision 2", etcd).fails()).contains("state: DIVERGED");
        assertThat(run("check", etcd).succeeds()).contains("DIVERGED", "may begin: false");
        run("switch --force", jangada).succeeds();
    }

    @Test
    void swappedCommandsRefuseAndNameBothClusters() {
        assertThat(run("follow", jangada).fails())
                .contains("swapped", "source: Jangada at " + jangada.endpoint(),
                        "revision 2) accepts writes")
                .doesNotContain("restore");
        follow(etcd);
        for (String words : List.of("follow", "switch", "switch --force", "switch --abort")) {
            assertThat(run(words, jangada).fails()).contains("state: FOLLOWING THE OTHER WAY");
        }
        assertThat(etcd.put("still open", "")).isEqualTo(3);
    }

    @Test
    void usersOfTheTargetStayAndErrorsNameTheirSide() {
        jangada.addUsers();
        assertThat(run("check", etcd).succeeds()).contains("problem  users", "may begin: false");
        assertThat(run("follow", etcd).fails()).contains("authentication is on at the target");
        assertThat(jangada.side().userNames()).containsExactly("app", "root");

        jangada.side().auth().userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                .setName("root").setPassword("other").build());
        assertThat(run("follow", etcd).fails()).contains("at the target (" + jangada.endpoint(),
                "--dest-user");
    }

    @Test
    void endpointsOfTwoClustersAreRefused() {
        try (EtcdClient both = new EtcdClient(List.of(etcd.endpoint(), jangada.endpoint()),
                60_000)) {
            assertThatThrownBy(new Side("target", both, System::nanoTime)::connect)
                    .hasMessageContainingAll("belong to different clusters", jangada.endpoint());
        }
    }

    @Test
    void abortOpensTheSourceOfAnEmptiedTarget() throws IOException {
        move(etcd);
        jangada.empty();
        follow(etcd);

        run("switch --abort", etcd).succeeds();
        assertThat(etcd.put("open", "")).isEqualTo(3);
    }

    @Test
    void closedSourceOpensWithoutItsTarget() {
        move(etcd);
        assertThat(run("switch --without-source, no --endpoints", jangada).fails())
                .contains("Pass that cluster's addresses in --endpoints");
        jangada.stop();

        assertThat(runBriefly("switch --abort", etcd).fails())
                .contains("--without-source --endpoints " + jangada.endpoint());
        runBriefly("switch --without-source", jangada).succeeds();
        assertThat(etcd.put("open", "")).isEqualTo(3);
    }

    @Test
    void standbyStaysClosedWhileItsSourceAcceptsWrites() {
        follow(etcd);
        for (String words : List.of("switch --without-source",
                "switch --without-source, no --endpoints")) {
            assertThat(run(words, etcd).fails())
                    .contains("the source responds, and accepts writes");
        }
        assertRefuses(jangada, "standby");
    }

    @Test
    void disarmedFenceIsSetAgain() {
        move(etcd);
        jangada.put("new", "");
        etcd.disarm();
        assertThat(run("switch", etcd).succeeds()).contains("state: REOPENED");
        assertRefuses(etcd, "corrupt cluster");

        etcd.disarm();
        etcd.put("stray", "");
        assertThat(run("switch", etcd).fails()).contains("Delete nothing");
        assertThat(run("switch --force", etcd).succeeds()).contains("Keep the source's data");
        assertRefuses(etcd, "corrupt cluster");
    }

    /** Only an etcd with etcdutl skips revisions here. */
    @Test
    void sourceThatWasRestoredTwiceMovesThereAndBack() throws IOException {
        for (String key : List.of("after one bump", "after two")) {
            etcd.restore(etcd.backUp(), 1_000);
            etcd.put(key, "");
        }
        assertThat(move(etcd)).contains("the hashes are equal");
        jangada.put("new", "");
        etcd.restore(jangada.backUp(), 0);
        assertThat(move(jangada)).contains("the hashes are equal");
    }

    @Test
    void followerThatHasMissedTwoSwitchesLeavesTheTargetsOwnWrites() {
        MoveCommand follower = follow(etcd);
        whileStopped(follower, () -> {
            run("switch", etcd).succeeds();
            jangada.put("own", "");
            etcd.disarm();
            etcd.put("stray", "");
            run("switch --force", jangada).succeeds();
            etcd.compact(2);
        });

        assertThat(follower.fails()).contains("state: DIVERGED");
        assertThat(jangada.side().compactRevision()).isOne();
    }

    /** Seeds 2102 and 2112: only one direction counted as diverged, so the other refused the advised command. */
    @Test
    void targetThatIsRestoredBeforeTheSwitchEndsCanBeGivenUp() throws IOException {
        Path backup = etcd.backUp();
        move(etcd);
        jangada.put("only at Jangada", "");
        follow(jangada).close();
        Side source = jangada.side();
        command("switch", jangada).beforeCall(change -> {
            if (source.followed() != 0) {
                change.kill();
            }
        }).run().fails();
        etcd.restore(backup, 0);
        etcd.put("stray", "");
        etcd.compact(etcd.put("stray", ""));

        assertThat(run("switch", jangada).fails())
                .contains("switch --force --endpoints " + etcd.endpoint());
        run("switch --force", etcd).succeeds();
        assertThat(jangada.put("open", "")).isEqualTo(4);
        assertRefuses(etcd, "corrupt cluster");
    }

    @Test
    void fenceOfAnotherSwitchEndsThePause() {
        follow(etcd);
        Side source = etcd.side();
        AlarmMember foreign = Fences.of(jangada.side().clusterId() + 1, 1);

        assertThat(command("switch", etcd).beforeCall(change -> {
            if (change.says("stopping the writes")) {
                source.alarm(AlarmAction.ACTIVATE, foreign);
            }
        }).run().fails())
                .contains("not switched, and the source is closed by a fence");
        assertThat(source.alarms()).containsExactly(foreign);
        assertRefuses(jangada, "standby");
    }

    @Test
    void standbyInTheMiddleOfAFillStaysClosed() {
        command("follow", etcd).beforeCall(follower -> {
            if (ErringOperator.isFilling(jangada)) {
                follower.kill();
            }
        }).run().fails();
        etcd.stop();

        assertThat(runBriefly("switch --without-source", etcd).fails())
                .contains("only part of the source's snapshot");
        assertRefuses(jangada, "standby");
    }
}
