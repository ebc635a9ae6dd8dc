// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that no resource grows in the second half of a soak. Usage rises and falls with the rounds, so single samples prove nothing. A
 * resource has grown if its median in the last quarter is above its peak in the first half, by more than its tolerance.
 */
final class Growth {

    private static final int SAMPLE_COUNT_MIN = 3;

    /** A member's usage at {@code time} after the start of the load. */
    record Sample(Duration time, String member, Map<Resource, Long> amounts) {}

    private Growth() {}

    /** Describes each resource that has grown in a soak of {@code time}. Too few samples are a failure too. */
    static List<String> failures(List<Sample> samples, Duration time) {
        if (samples.isEmpty()) {
            return List.of("the soak has no samples");
        }
        return samples.stream()
                .collect(Collectors.groupingBy(Sample::member, TreeMap::new, Collectors.toList()))
                .entrySet().stream()
                .flatMap(member -> ofMember(member.getValue(), time).stream()
                        .map(failure -> member.getKey() + ": " + failure))
                .toList();
    }

    private static List<String> ofMember(List<Sample> samples, Duration time) {
        List<Sample> early = samples.stream()
                .filter(sample -> sample.time.compareTo(time.dividedBy(2)) <= 0).toList();
        List<Sample> late = samples.stream()
                .filter(sample -> sample.time.compareTo(time.minus(time.dividedBy(4))) > 0)
                .toList();
        if (Math.min(early.size(), late.size()) < SAMPLE_COUNT_MIN) {
            return List.of("the soak is too short: its first half has " + early.size()
                    + " samples and its last quarter " + late.size()
                    + ", but each needs " + SAMPLE_COUNT_MIN);
        }
        List<String> failures = new ArrayList<>();
        for (Resource resource : Resource.values()) {
            long peak = sorted(early, resource).getLast();
            long median = sorted(late, resource).get((late.size() - 1) / 2);
            if (median > peak + resource.tolerance(peak)) {
                failures.add(resource.label() + " grew from at most " + peak + " to a median of "
                        + median);
            }
        }
        return List.copyOf(failures);
    }

    private static List<Long> sorted(List<Sample> samples, Resource resource) {
        return samples.stream().map(sample -> Objects.requireNonNull(sample.amounts.get(resource)))
                .sorted().toList();
    }
}
