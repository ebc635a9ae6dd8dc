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
                  const other = one('.step').textContent.includes(`MsgAppResp from ${tab.textContent}:`) ? 'known stable' : '';
                  return [one('.step').dataset.member === tab.textContent ? dot.title : other, tab.textContent,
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
    private static final Map<String, List<String>> ENTERS = Map.of("proposed", List.of("propc"),
            "appended", List.of("unstable"),
            "written", List.of("WAL"), "fsync", List.of("Storage"), "known stable",
            List.of("WAL", "Storage"), "applying", List.of("machine"),
            "candidate", List.of("WAL"), "vote granted", List.of("WAL"), "leader",
            List.of("unstable"));
    private static final Map<String, String> LEAVES = Map.of("forwarded", "propc", "appended",
            "propc", "fsync", "unstable", "known stable", "unstable");
    private static final Map<String, String> ROLES = Map.of("pre candidate", "pre-candidate",
            "pre vote asked", "pre-candidate",
            "candidate", "candidate", "vote asked", "candidate", "vote granted", "follower",
            "leader", "leader", "follows", "follower");

    /**
     * One member at one step.
     *
     * @param step empty if another member takes it, but "known stable" if the leader hears this one acknowledge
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
        byMember(all).forEach(StepChecks::checkLog);
        assertThat(byMember(all)).as("a majority has the empty entry in the end")
                .filteredOn(own -> own.getLast().boxes.contains("Storage")).hasSize(2);
        assertThat(all).filteredOn(seen -> ROLES.containsKey(seen.step))
                .allMatch(seen -> seen.role.equals(ROLES.get(seen.step)));
        assertThat(all).filteredOn(seen -> seen.boxes.contains("WAL")).isNotEmpty()
                .allMatch(seen -> seen.texts.contains("vote for " + winner));
    }

    private static void checkBoxes(List<Seen> ofMember) {
        Set<String> lasting = new HashSet<>();
        for (Seen seen : ofMember) {
            Optional.ofNullable(LEAVES.get(seen.step)).ifPresent(lasting::remove);
            lasting.addAll(ENTERS.getOrDefault(seen.step, List.of()));
            Set<String> expected = new HashSet<>(lasting);
            expected.addAll(PASSING.getOrDefault(seen.step, List.of()));
            assertThat(seen.boxes).as("%s", seen).hasSameElementsAs(expected);
        }
    }

    private static void checkLog(List<Seen> ofMember) {
        boolean isCommitted = false;
        for (Seen seen : ofMember) {
            isCommitted |= seen.step.contains("commit");
            boolean isUnstable = seen.boxes.contains("unstable");
            assertThat(Stream.of("none", "unstable", "committed").map(seen.cell::contains))
                    .as("%s", seen)
                    .containsExactly(!isUnstable && !seen.boxes.contains("Storage"), isUnstable,
                            isCommitted);
        }
    }

    private static List<List<Seen>> byMember(List<Seen> all) {
        return List.copyOf(all.stream().collect(Collectors.groupingBy(Seen::member)).values());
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
