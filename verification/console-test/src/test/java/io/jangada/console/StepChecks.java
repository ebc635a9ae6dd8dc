// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Goes through the steps that a page has open, and checks where the picture and the logs show what they follow. */
final class StepChecks {
    /** Clicks each step, and at each step each member. A line has the fields of a {@link Seen}. */
    private static final String WALK = """
            () => {
              const one = selector => document.querySelector(selector), all = selector => [...document.querySelectorAll(selector)];
              return all('.track button').sort((a, b) => a.dataset.at - b.dataset.at).flatMap(dot => {
                dot.click();
                return all('.tabs[aria-label=Member] button').map(tab => {
                  tab.click();
                  const row = `.step-log[data-member=${tab.textContent}] `, followed = all('.followed');
                  return [one('.step').dataset.member === tab.textContent ? dot.title : '', tab.textContent,
                    followed.map(mark => mark.closest('.box').dataset.box), followed.map(mark => mark.textContent).join(';'),
                    one(row + '.entry:last-child').className, one('[data-box=Step] b')?.textContent].join('|');
                });
              }).join('#');
            }""";

    /** The boxes that have it only during one step. */
    private static final Map<String, List<String>> PASSING = Map.of("received", List.of("client"),
            "forwarded", List.of("Ready", "network"), "sent", List.of("Ready", "network"),
            "written", List.of("Ready"), "applying", List.of("Ready"),
            "candidate", List.of("Ready"), "vote granted", List.of("Ready"));
    private static final Map<String, String> ENTERS = Map.of("proposed", "propc", "appended",
            "unstable",
            "written", "WAL", "fsync", "Storage", "applying", "machine",
            "candidate", "WAL", "vote granted", "WAL", "leader", "unstable", "first commit",
            "raftLog");
    private static final Map<String, String> LEAVES = Map.of("forwarded", "propc", "appended",
            "propc", "fsync", "unstable", "first commit", "unstable");
    private static final Map<String, String> ROLES = Map.of("pre candidate", "pre-candidate",
            "pre vote asked", "pre-candidate",
            "candidate", "candidate", "vote asked", "candidate", "vote granted", "follower",
            "leader", "leader", "follows", "follower");

    /**
     * One member at one step.
     *
     * @param step empty if another member takes it
     * @param boxes those that have what the page follows
     * @param texts what it is called there
     * @param cell the classes of its place in the member's log
     */
    private record Seen(String step, String member, List<String> boxes, List<String> texts,
            List<String> cell, String role) {}

    private StepChecks() {}

    static void ofPut(Page page, long index) {
        List<Seen> all = walk(page);
        assertThat(all).flatMap(Seen::boxes).contains("propc", "unstable", "Ready", "network",
                "WAL", "Storage", "machine");
        assertThat(all).flatMap(Seen::texts).containsOnly("the request", "the command",
                String.format(Locale.ENGLISH, "entry %,d", index));
        byMember(all).forEach(StepChecks::checkBoxes);
        byMember(all).forEach(StepChecks::checkLog);
    }

    static void ofElection(Page page) {
        List<Seen> all = walk(page);
        String winner = all.stream().filter(seen -> seen.step.equals("leader")).findFirst()
                .orElseThrow().member;
        byMember(all).forEach(StepChecks::checkBoxes);
        assertThat(all).filteredOn(seen -> ROLES.containsKey(seen.step))
                .allMatch(seen -> seen.role.equals(ROLES.get(seen.step)));
        assertThat(all).filteredOn(seen -> seen.boxes.contains("WAL")).isNotEmpty()
                .allMatch(seen -> seen.texts.contains("vote for " + winner));
    }

    private static void checkBoxes(List<Seen> ofMember) {
        Set<String> lasting = new HashSet<>();
        for (Seen seen : ofMember) {
            Optional.ofNullable(LEAVES.get(seen.step)).ifPresent(lasting::remove);
            Optional.ofNullable(ENTERS.get(seen.step)).ifPresent(lasting::add);
            Set<String> expected = new HashSet<>(lasting);
            expected.addAll(PASSING.getOrDefault(seen.step, List.of()));
            assertThat(seen.boxes).as("%s", seen).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    private static void checkLog(List<Seen> ofMember) {
        Set<String> taken = new HashSet<>();
        for (Seen seen : ofMember) {
            taken.add(seen.step);
            assertThat(Stream.of("none", "unstable", "committed").map(seen.cell::contains))
                    .as("%s", seen)
                    .containsExactly(!taken.contains("appended"), seen.boxes.contains("unstable"),
                            taken.contains("committed"));
        }
    }

    /* A member that answers too late has no steps. The page then shows what its acknowledgement implies. */
    private static Stream<List<Seen>> byMember(List<Seen> all) {
        return all.stream().collect(Collectors.groupingBy(Seen::member)).values().stream()
                .filter(own -> own.stream().anyMatch(seen -> !seen.step.isEmpty()));
    }

    private static List<Seen> walk(Page page) {
        return split(String.valueOf(page.evaluate(WALK)), "#").stream()
                .map(line -> split(line, "\\|"))
                .map(fields -> new Seen(fields.get(0), fields.get(1), split(fields.get(2), ","),
                        split(fields.get(3), ";"), split(fields.get(4), " "), fields.get(5)))
                .toList();
    }

    private static List<String> split(String text, String separator) {
        return text.isEmpty() ? List.of() : List.of(text.split(separator, -1));
    }
}
