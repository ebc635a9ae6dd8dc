// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import io.jangada.server.internal.health.MemberView;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares what the pods' members say about their cluster. Each answer of the clients' Service comes from one pod, and would hide a split brain.
 *
 * @param views of the members that have answered
 */
record Agreement(List<MemberView> views) {
    Agreement {
        views = List.copyOf(views);
    }

    static Agreement of(Stream<Release.Pod> pods) {
        return new Agreement(pods.flatMap(pod -> pod.view().stream()).toList());
    }

    /** Describes the sides, if the members belong to several clusters. That never heals by itself. */
    Optional<String> splitBrain() {
        return difference("clusters", view -> view.cluster() + " (" + view.origin() + ")")
                .map(sides -> sides
                        + ". This is a split brain. You can keep the writes of only one cluster, so first save the"
                        + " data of each. Then choose the cluster to keep, and uninstall the Helm release. Delete"
                        + " the volume claims of all pods outside that cluster, and install again");
    }

    /** Describes the difference, unless all name one leader and the same members. */
    Optional<String> dissent() {
        return views.stream().filter(view -> view.leader().isEmpty()).findFirst()
                .map(view -> view.name() + " has no leader")
                .or(() -> difference("leaders", MemberView::leader))
                .or(() -> difference("members", view -> view.members().toString()));
    }

    /** Whether one of them lists another number of members than {@code count}. */
    boolean countsOtherThan(int count) {
        return views.stream().anyMatch(view -> view.members().size() != count);
    }

    private Optional<String> difference(String what, Function<MemberView, String> part) {
        if (views.stream().map(part).distinct().count() <= 1) {
            return Optional.empty();
        }
        return Optional.of(views.stream().map(view -> view.name() + " has " + part.apply(view))
                .collect(Collectors.joining(", ", "the pods name different " + what + ": ", "")));
    }
}
