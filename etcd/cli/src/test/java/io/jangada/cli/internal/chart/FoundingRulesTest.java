// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.internal.health.MemberView;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Pod 0 decides. Each claim is a letter, and the letters form the cluster's ID. A dash is a missing claim, and an exclamation mark
 * follows a deleted one.
 */
class FoundingRulesTest {
    private final FoundingRules rules = rulesOf(0);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | a       | a   | Found
            3 | a b c   | abc | pod 1 may hold data
            1 | a b c   | ''  | volume 1 has no pod
            3 | a b - d | ''  | volume 3 has no pod
            3 | a b     | ''  | 2 of 3 pods have a claim
            3 | a b! c  | ''  | pod 1 is being deleted
            """)
    void aProposalNeedsAVolumeForEachPodAndAPodForEachVolume(int replicas, String claims,
            String proposal, String decision) {
        rules.see(replicas, claims(claims));
        assertThat(rules.proposal()).isEqualTo(proposal);
        assertThat(rules.decide().toString()).contains(decision);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            empty:abc             | Found
            founder:abc           | Found
            empty:abc silent:     | Found
            silent:               | pod 2 may hold data, and does not answer (timed out)
            empty:                | pod 2 has not agreed
            empty:abc empty:abcde | pod 2 has not agreed
            founder:xbc           | pod 2 belongs to a cluster that was bootstrapped with a different set of volumes
            entries:abc           | Join
            entries:xbc           | Join
            entries:abc silent:   | does not answer
            """)
    void theLastPodsAnswersDecide(String answers, String decision) {
        rules.see(3, claims("a b c"));
        rules.hear(1, report("empty:abc"));
        Stream.of(answers.split(" ", 0)).forEach(answer -> rules.hear(2, report(answer)));
        assertThat(rules.decide().toString()).contains(decision);
    }

    @ParameterizedTest
    @CsvSource({"a b c, Found", "a b c d, not contacted yet"})
    void anAgreementLastsOnlyAsLongAsTheProposal(String meanwhile, String decision) {
        rules.see(3, claims("a b c"));
        rules.hear(1, report("empty:abc"));
        rules.hear(2, report("empty:abc"));
        rules.see(3, claims(meanwhile));
        rules.see(3, claims("a b c"));
        assertThat(rules.decide().toString()).contains(decision);
    }

    @Test
    void joiningNeedsNoProposal() {
        rules.see(3, claims("a b c d e"));
        rules.hear(1, report("entries:x"));
        assertThat(rules.decide()).isEqualTo(new FoundingRules.Join());
    }

    @Test
    void aSurplusPodProposesNothing() {
        FoundingRules surplus = rulesOf(1);
        surplus.see(1, claims("a"));
        assertThat(surplus.proposal()).isEmpty();
    }

    private static FoundingRules rulesOf(int ordinal) {
        return new FoundingRules(ordinal,
                claims -> claims.stream().map(Release.Claim::uid).collect(Collectors.joining()));
    }

    private static List<Release.Claim> claims(String text) {
        String[] words = text.split(" ", 0);
        return IntStream.range(0, words.length).filter(i -> !words[i].equals("-"))
                .mapToObj(i -> new Release.Claim(i, words[i], false,
                        words[i].endsWith("!")))
                .toList();
    }

    private static PodReport report(String text) {
        String[] parts = text.split(":", 2);
        return switch (parts[0]) {
            case "silent" -> new PodReport.Silent("timed out");
            case "empty" -> new PodReport.Empty("", parts[1], "");
            default -> new PodReport.Member(new MemberView("", "", parts[1], "", "", List.of(),
                    parts[0].equals("entries") ? 2 : 1, 1));
        };
    }
}
