// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.health.Check;
import io.jangada.server.internal.health.OriginFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Groups endpoints by their members' origins, with the rule of the handshake between members. Stateless. */
final class Sides {
    private Sides() {}

    /** The problem if the members of {@code survey} have more than one origin. */
    static Optional<Finding> twoOrigins(Survey survey) {
        Map<String, Origin> origins = new TreeMap<>();
        survey.answers().forEach(one -> one.report()
                .ifPresent(report -> origins.put(one.endpoint(), report.lineage().origin())));
        origins.values().removeIf(Origin::isUndecided);
        List<Map<String, Origin>> sides = new ArrayList<>();
        origins.forEach((endpoint, origin) -> sides.stream().filter(side -> admits(side, origin))
                .findFirst().ifPresentOrElse(side -> side.put(endpoint, origin),
                        () -> sides.add(new TreeMap<>(Map.of(endpoint, origin)))));
        if (sides.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(Finding.problem(Check.ORIGIN.label(),
                sides.stream().map(Sides::describe)
                        .collect(Collectors.joining("; another ", OriginFacts.TWO_ORIGINS + "one ",
                                "")),
                OriginFacts.WAY_OUT));
    }

    /* Members of one restore may know different founders, so their origins need not be equal. */
    private static boolean admits(Map<String, Origin> side, Origin origin) {
        return side.values().stream().allMatch(other -> other.union(origin).isPresent());
    }

    private static String describe(Map<String, Origin> side) {
        return "cluster at " + String.join(", ", side.keySet()) + " was "
                + side.values().iterator().next();
    }
}
