// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.internal.health.MemberView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * In the tables, a release is the health of its pods, in order. A star marks an outdated pod, and a dash a pod that does not exist.
 * An exclamation mark means that its claim is being deleted. A report may follow a colon, as in {@link #report}.
 */
class RolloutRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AVAILABLE   AVAILABLE   AVAILABLE  | done
            AVAILABLE*  AVAILABLE*  AVAILABLE* | evict 2
            AVAILABLE*  AVAILABLE*  AVAILABLE  | evict 1
            AVAILABLE*  AVAILABLE*  READY      | wait
            AVAILABLE*  AVAILABLE*  STOPPED    | wait
            UNREADY     AVAILABLE*  AVAILABLE* | wait
            TERMINATING* AVAILABLE* AVAILABLE* | wait
            -           AVAILABLE*  AVAILABLE* | wait
            AVAILABLE*                         | evict 0
            """)
    void aReadyPodRestartsOnlyWhileAllAreAvailable(String pods, String step) {
        assertThat(rollOut(release(pods))).isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UNREADY*  AVAILABLE*  AVAILABLE* | delete 0
            STOPPED   STOPPED*    UNREADY*   | delete 1
            STOPPED   STOPPED*!   UNREADY    | wait
            STOPPED   STUCK*      STUCK*     | delete 1
            STOPPED   UNREADY*    AVAILABLE* | wait
            STOPPED   STUCK*      AVAILABLE* | wait
            UNREADY*  UNREADY*    UNREADY*   | wait
            UNREADY   STUCK*      STUCK*     | wait
            """)
    void aBrokenPodRestartsUnlessTheQuorumMayNeedIt(String pods, String step) {
        assertThat(rollOut(release(pods))).isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AVAILABLE AVAILABLE AVAILABLE | 3 | remove 2
            AVAILABLE STOPPED   AVAILABLE | 3 | remove 1
            AVAILABLE -         AVAILABLE | 3 | remove 1
            STOPPED   AVAILABLE AVAILABLE | 3 | wait
            AVAILABLE AVAILABLE STOPPED   | 1 | wait
            AVAILABLE STOPPED   STOPPED   | 1 | done
            """)
    void surplusMembersLeaveWhileTheOthersAreAvailable(String pods, int memberCount, String step) {
        assertThat(text(
                new RolloutRules(retired(release(pods), false), 1, members(memberCount)).shrink()))
                .isEqualTo(step);
    }

    @Test
    void aClaimIsMarkedBeforeItsMemberIsRemoved() {
        assertThat(
                text(new RolloutRules(release("AVAILABLE AVAILABLE AVAILABLE"), 1, members(3))
                        .shrink()))
                .isEqualTo("retire 2");
    }

    @Test
    void aRemovedMemberGetsANewVolumeBeforeItIsAddedAgain() {
        Release fresh = release("AVAILABLE AVAILABLE STOPPED");
        assertThat(Stream
                .of(retired(fresh, false), retired(fresh, true),
                        retired(release("AVAILABLE AVAILABLE -"), true), fresh)
                .map(release -> text(new RolloutRules(release, 3, members(2)).rollOut())))
                .containsExactly("delete claim 2", "delete 2", "wait", "add 2");
    }

    @Test
    void theClaimOfAMemberAndAClaimWithoutTheMarkStay() {
        assertThat(rollOut(retired(release("AVAILABLE AVAILABLE STOPPED"), false)))
                .isEqualTo("wait");
        Release three = release("AVAILABLE - -");
        assertThat(rollOut(new Release(1, three.pods(), three.claims(), true, false)))
                .isEqualTo("done");
    }

    @Test
    void membersWithoutPodsAreRemovedBeforeAnyRestart() {
        Release five = retired(release("AVAILABLE* AVAILABLE* AVAILABLE* - -"), false);
        var scaled = new Release(3, five.pods(), five.claims(), true, false);
        assertThat(text(new RolloutRules(scaled, 3, members(5)).rollOut())).isEqualTo("remove 4");
    }

    @Test
    void restartsAndRollbacksNeedNoUser() {
        var rules = new RolloutRules(release("AVAILABLE* AVAILABLE* AVAILABLE*"), 3, () -> {
            throw new AssertionError("asked for the members");
        });
        assertThat(text(rules.rollOut())).isEqualTo("evict 2");
        assertThat(text(rules.shrink())).isEqualTo("done");
    }

    @Test
    void anEarlierJobYieldsToALaterChange() {
        Release three = release("AVAILABLE* AVAILABLE* AVAILABLE*");
        assertThat(rollOut(new Release(3, three.pods(), three.claims(), true, true)))
                .isEqualTo("wait");
        assertThat(text(new RolloutRules(three, 1, members(3)).rollOut())).isEqualTo("wait");
    }

    @ParameterizedTest
    @CsvSource({"UNREADY UNREADY -, wait", "READY UNREADY -, mark founded"})
    void theClusterIsFoundedOnceAMemberIsReady(String pods, String step) {
        Release three = release(pods);
        assertThat(rollOut(new Release(3, three.pods(), three.claims(), false, false)))
                .isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AVAILABLE:Ap01 AVAILABLE:Bp13 AVAILABLE:Bp13   | different clusters: pod-0 has A (p), pod-1 has B (p)
            AVAILABLE:Ap03 AVAILABLE:Ap03 AVAILABLE:Aq03   | pod-2 has A (q). This is a split brain
            AVAILABLE:Ap03 AVAILABLE:Ap03 AVAILABLE*:Ap23  | different leaders
            AVAILABLE:Ap_3 AVAILABLE:Ap_3 AVAILABLE:Ap_3   | pod-0 has no leader
            AVAILABLE:Ap03 AVAILABLE:Ap03 AVAILABLE:Ap04   | different members
            AVAILABLE:Ap03 AVAILABLE:Ap03 AVAILABLE:silent | pod 2 is not available: timed out
            AVAILABLE:Ap03 AVAILABLE:Ap03 AVAILABLE:empty  | its data directory is empty, and it waits
            STUCK:empty    STUCK:empty    STUCK!:Ap_3      | pod 2 is not available: its claim is being deleted
            STUCK:Ap_3                                     | its cluster has 3 members
            AVAILABLE*!                                    | its claim is being deleted
            """)
    void theJobSaysWhyItWaits(String pods, String reason) {
        Release release = release(pods);
        assertThat(new RolloutRules(release, release.replicas(), members(release.replicas()))
                .rollOut())
                .isInstanceOfSatisfying(Step.Wait.class,
                        wait -> assertThat(wait.reason()).contains(reason));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AVAILABLE:Ap03 AVAILABLE:Ap03 AVAILABLE:Ap03 | 3 | done
            # Two members have neither a pod nor a claim.
            AVAILABLE:Ap05 AVAILABLE:Ap05 AVAILABLE:Ap05 | 5 | remove 4
            AVAILABLE:Ap01 UNREADY:empty  UNREADY:empty  | 1 | add 1
            AVAILABLE:Ap01 UNREADY!:empty UNREADY:empty  | 1 | add 2
            AVAILABLE:Ap01 AVAILABLE:Bp13 AVAILABLE:Bp13 | 1 | wait
            # The cluster lists pod 0 under another host name.
            AVAILABLE:Ap01 UNREADY:empty  UNREADY:empty  | 0 | add 1
            AVAILABLE:Ap01 UNREADY*:empty UNREADY:empty  | 1 | delete 1
            AVAILABLE:Ap01 STUCK*:empty   UNREADY:empty  | 1 | delete 1
            """)
    void theRolloutFollowsThePodsReports(String pods, int memberCount, String step) {
        assertThat(text(new RolloutRules(release(pods), 3, members(memberCount)).rollOut()))
                .isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UNREADY:empty  UNREADY:empty  UNREADY:empty  | wait
            AVAILABLE:Ap01 AVAILABLE:Bp13 AVAILABLE:Bp13 | wait
            AVAILABLE!     AVAILABLE      AVAILABLE      | wait
            AVAILABLE      AVAILABLE!     AVAILABLE      | retire 1
            """)
    void shrinkingToOneMemberKeepsTheData(String pods, String step) {
        assertThat(text(new RolloutRules(release(pods), 1, members(3)).shrink())).isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AVAILABLE*:Ap04   | 1  | 10 | The pod runs 1, so run: etcdctl member remove a
            AVAILABLE*:Ap04   | 10 | 1  | The pod runs 1, so run: etcdctl member remove a
            AVAILABLE*:Ap04   | 10 | 11 | "etcdctl endpoint status" shows the member
            AVAILABLE*:silent | 1  | 10 | "etcdctl endpoint status" shows the member
            """)
    void aPodWithTwoMembersStopsEachChangeAndGetsARemedy(String pod, long first, long second,
            String remedy) {
        Release release = release("AVAILABLE*:Ap04 " + pod + " AVAILABLE*:Ap04");
        var twins = Map.of(0, List.of(0L), 1, List.of(first, second), 2, List.of(2L));

        assertThat(List.of(new RolloutRules(release, 3, () -> twins).rollOut(),
                new RolloutRules(release, 1, () -> twins).shrink()))
                .allSatisfy(step -> assertThat(step).isInstanceOfSatisfying(Step.Wait.class,
                        wait -> assertThat(wait.reason()).contains("for pod 1", remedy)));
    }

    private static String rollOut(Release release) {
        return text(new RolloutRules(release, release.replicas(), members(release.replicas()))
                .rollOut());
    }

    private static Release release(String text) {
        List<Release.Pod> pods = new ArrayList<>();
        List<Release.Claim> claims = new ArrayList<>();
        String[] words = text.split(" +", 0);
        for (String word : words) {
            if (!word.equals("-")) {
                String usual = word.matches("(AVAILABLE|READY).*")
                        ? "Ap0" + words.length
                        : "silent";
                String code = word.contains(":") ? word.replaceFirst("[^:]*:", "") : usual;
                pods.add(new Release.Pod(claims.size(), "",
                        Release.Health.valueOf(word.replaceAll("[*!:].*", "")), word.contains("*"),
                        report("pod-" + claims.size(), code)));
            }
            claims.add(new Release.Claim(claims.size(), "", false, word.contains("!")));
        }
        return new Release(claims.size(), pods, claims, true, false);
    }

    /** {@code Ap03} is a member of cluster A with origin p, leader 0 and three members. An underscore stands for no leader. */
    private static PodReport report(String name, String code) {
        return switch (code) {
            case "silent" -> new PodReport.Silent("timed out");
            case "empty" -> new PodReport.Empty(name, "", "it waits");
            default -> new PodReport.Member(
                    new MemberView(name, name.replace("pod-", ""), code.substring(0, 1),
                            code.substring(1, 2),
                            code.substring(2, 3).replace("_", ""),
                            IntStream.range(0, Integer.parseInt(code.substring(3)))
                                    .mapToObj(Integer::toString).toList(),
                            2, 9));
        };
    }

    /** With the mark on all claims. */
    private static Release retired(Release release, boolean isTerminating) {
        return new Release(release.replicas(), release.pods(),
                release.claims().stream()
                        .map(claim -> new Release.Claim(claim.ordinal(), "", true,
                                isTerminating))
                        .toList(),
                true, false);
    }

    private static Supplier<Map<Integer, List<Long>>> members(int count) {
        return () -> IntStream.range(0, count).boxed()
                .collect(Collectors.toMap(ordinal -> ordinal, ordinal -> List.of((long) ordinal)));
    }

    private static String text(Step step) {
        return switch (step) {
            case Step.Done _ -> "done";
            case Step.Wait _ -> "wait";
            case Step.MarkFounded _ -> "mark founded";
            case Step.EvictPod(var pod) -> "evict " + pod.ordinal();
            case Step.DeletePod(var pod) -> "delete " + pod.ordinal();
            case Step.AddMember(int ordinal) -> "add " + ordinal;
            case Step.RetireClaim(var claim) -> "retire " + claim.ordinal();
            case Step.RemoveMember remove -> "remove " + remove.memberId();
            case Step.DeleteClaim(var claim) -> "delete claim " + claim.ordinal();
        };
    }
}
