// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.status.internal.Declaration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts 2 and 3 get new disks, so group 1 waits, and an operator declares it new. Group 9 reveals the losses. In virtual time. */
@Tag("slow")
class DeclareNewTest {
    private static final GroupConfig ALL = config(1, NEW, 1, 2, 3);

    private final Hosts hosts = new Hosts(3);

    DeclareNewTest() throws IOException {
        hosts.begin(9, 1, 2, 3);
        hosts.pause();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, true", "2, false"})
    void confirmedPlanEndsTheWaitForGood(long asked, boolean preVote) throws IOException {
        replaceDisks();
        start(Hosts.options(GroupConfig.builder(1, NEW, ALL.members()).preVote(preVote)), 1, 2, 3);

        Declaration plan = plan(asked);
        assertThat(plan.waiting()).containsExactly(2L, 3L);
        assertThat(plan.hosts()).containsExactly(1L, 2L, 3L);
        assertStillWaits();
        declare(asked, plan);

        hosts.write(1, 1, "first");
        assertThatThrownBy(() -> declare(asked, plan)).hasMessageContaining("had a leader");
        hosts.crash(1);
        restart(2);
        hosts.write(2, 1, "with both declared votes");
    }

    @Test
    void destroyedGenerationIsNoEvidenceAgainstTheNextOne() throws IOException {
        replaceDisksAndBegin();
        declare(1, plan(1));
        hosts.write(1, 1, "old");
        hosts.pause();
        hosts.destroy(1, 1, 2, 3);
        restart(2);
        restart(3);
        start(ALL, 1, 2, 3);
        assertStillWaits();

        declare(1, plan(1));

        hosts.write(1, 1, "next");
    }

    @Test
    void founderConfirmsOnlyADurableDeclaration() throws IOException {
        replaceDisks();
        start(config(1, NEW, 2), 2);
        Declaration plan = plan(2);
        hosts.cluster.stalls.stallLog(2);

        assertThatThrownBy(() -> declare(2, plan)).hasMessageContaining("did not confirm");

        hosts.cluster.stalls.resumeLog(2);
        hosts.write(2, 1, "once it is stored");
    }

    @Test
    void groupWithAnInitialStateHasNotRunBeforeItsStart() throws IOException {
        hosts.host(1).create(ALL, 0, out -> out.write(new byte[Integer.BYTES]));

        assertThat(hosts.host(1).declareNew(1)).isTrue();
    }

    @Test
    void onlyFounderVotes() throws IOException {
        replaceDisks();
        start(config(1, NEW, 2), 2);
        assertStillWaits();

        declare(2, plan(2));

        hosts.write(2, 1, "first");
    }

    @Test
    void hostThatOnlyAPeerOfAPeerKnowsMustAnswer() throws IOException {
        openBehind(4, 1);
        openBehind(5, 4);
        hosts.begin(8, 1, 4);
        hosts.begin(7, 4, 5);
        replaceDisksAndBegin();
        Declaration plan = plan(2);
        assertThat(plan.hosts()).containsExactly(1L, 2L, 3L, 4L, 5L);

        hosts.crash(5);

        assertThatThrownBy(() -> declare(2, plan)).hasMessageContainingAll("hosts [5]",
                "did not respond");
        assertStillWaits();
    }

    @Test
    void hostThatDoesNotKnowTheQuestionIsSilent() throws IOException {
        replaceDisksAndBegin();
        intercept(2, PeerMessage.HistoryWanted.class);

        assertRefused("hosts [1, 3] did not respond, and may have the group's data");
    }

    @ParameterizedTest
    @CsvSource({"runs, has log entries", "stored, has log entries",
        "discarded, has seen an election",
        "destroyed, has seen an election",
        "replaced, 'has a group with the same number that was re-created or recovered later (generation 1)'"})
    void founderThatHasSeenALeaderRefutes(String state, String evidence) throws IOException {
        start(ALL, 1, 2, 3);
        replaceDisks();
        switch (state) {
            case "stored" -> {
                hosts.crash(1);
                hosts.open(1);
                start(config(9, JOIN, 1), 1);
            }
            case "discarded" -> {
                hosts.stop(1, 1);
                hosts.host(1).discard(1);
            }
            case "destroyed" -> hosts.destroy(1, 1);
            case "replaced" -> {
                hosts.destroy(1, 1);
                start(ALL, 1);
            }
            default -> {
            }
        }
        start(ALL, 2, 3);

        assertRefused("host 1 " + evidence);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void founderThatNeverStartedRemembersTheOthersEntries(boolean restarts) throws IOException {
        start(ALL, 2, 3);
        hosts.write(2, 1, "lost");
        hosts.cluster.loops.runFor(Hosts.WHILE.multipliedBy(3));
        replaceDisks();
        if (restarts) {
            restart(1);
        }
        start(ALL, 1, 2, 3);

        assertRefused("host 1 has a record that a peer stored log entries");
    }

    @Test
    void hostToWhichTheGroupHasMovedRefutes() throws IOException {
        hosts.open(4);
        hosts.begin(8, 1, 4);
        start(config(1, NEW, 2), 2);
        start(config(1, JOIN, 4), 4);
        hosts.done(hosts.node(2, 1).membership().move(2, Hosts.member(4), Cluster.LONG));
        cut(2, 4);
        replaceDisks();
        start(config(1, NEW, 2), 2);

        assertRefused("host 4 has log entries");
    }

    @Test
    void foundersMustAgree() throws IOException {
        replaceDisks();
        start(config(1, NEW, 2), 2);
        start(config(1, NEW, 3), 3);

        assertRefused("started with different configurations");
    }

    @Test
    void planIsVoidAfterAFurtherLoss() throws IOException {
        replaceDisksAndBegin();
        Declaration plan = plan(1);
        replaceDisks();
        start(ALL, 2, 3);

        assertThatThrownBy(() -> declare(1, plan)).hasMessageContaining("is outdated");
        assertStillWaits();
    }

    @Test
    void lateDeclarationDoesNotEndALaterLoss() throws IOException {
        replaceDisksAndBegin();
        List<Bytes> delayed = intercept(1, PeerMessage.DeclaredNew.class);
        assertThatThrownBy(() -> declare(1, plan(1)))
                .hasMessageContaining("initial members [2, 3] did not confirm");
        replaceDisks();
        start(ALL, 2, 3);

        hosts.cluster.peers(1).losesNote = _ -> false;
        hosts.host(1).network().sendNote(2, delayed.get(0));

        assertStillWaits();
    }

    private List<Bytes> intercept(long sender, Class<?> kind) {
        List<Bytes> taken = new ArrayList<>();
        hosts.cluster.peers(sender).losesNote = note -> kind
                .isInstance(PeerMessage.decode(note).orElseThrow()) && taken.add(note);
        return taken;
    }

    /** Opens a host that reaches only {@code relay}. */
    private void openBehind(long id, long relay) throws IOException {
        LongStream.range(1, id).filter(other -> other != relay)
                .forEach(other -> cut(id, other));
        hosts.open(id);
    }

    private void cut(long one, long other) {
        hosts.cluster.hub.cut(one, other);
        hosts.cluster.hub.cut(other, one);
    }

    private void replaceDisksAndBegin() throws IOException {
        replaceDisks();
        start(ALL, 1, 2, 3);
    }

    private void replaceDisks() throws IOException {
        for (long id = 2; id <= 3; id++) {
            hosts.wipe(id);
            hosts.start(id, config(9, NEW, 1, 2, 3));
            hosts.awaitVote(id, 9);
        }
    }

    private void start(GroupConfig config, long... ids) throws IOException {
        for (long id : ids) {
            hosts.start(id, config);
        }
        hosts.pause();
    }

    private void restart(long id) throws IOException {
        hosts.crash(id);
        hosts.open(id);
        hosts.startStored(id);
        hosts.pause();
    }

    private Declaration plan(long id) {
        return hosts.cluster.result(GroupInternals.planDeclaration(hosts.host(id), 1));
    }

    private void declare(long id, Declaration plan) {
        hosts.cluster.result(GroupInternals.declareNew(hosts.host(id), 1, plan.id()));
    }

    private void assertRefused(String words) {
        assertThatThrownBy(() -> plan(2)).hasMessageContaining(words);
    }

    private void assertStillWaits() {
        hosts.pause();
        assertThat(hosts.node(2, 1).details().problems()).map(GroupProblem::kind)
                .contains(GroupProblem.LOST_DATA);
    }
}
