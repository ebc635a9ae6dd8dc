// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static java.util.Objects.requireNonNull;

import io.jangada.server.internal.health.MemberView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the next step that keeps the quorum. It changes nothing itself.
 *
 * @param wanted how many members the chart wants: those of the pods with the lowest ordinals
 * @param members gives the IDs of each pod's members, by ordinal. That needs a quorum, and perhaps a user. So the rules ask only if a
 *     member may be missing or surplus
 */
record RolloutRules(Release release, int wanted, Supplier<Map<Integer, List<Long>>> members) {

    /** The next step before Helm lowers the number of pods. Kubernetes then deletes only pods that are no members any more. */
    Step shrink() {
        if (release.replicas() <= wanted) {
            return new Step.Done();
        }
        if (release.readyCount() == 0) {
            return new Step.Wait(
                    "no pod is ready, and members can be removed only from a running cluster");
        }
        // The new, smaller disruption budget would count a removed member that still looks ready.
        return awaitOneCluster().or(this::shrinkMembers).orElseGet(
                () -> release.pods().stream()
                        .anyMatch(pod -> pod.ordinal() >= wanted && pod.isReady())
                                ? new Step.Wait("a removed member has not stopped yet")
                                : new Step.Done());
    }

    private Optional<Step> shrinkMembers() {
        Map<Integer, List<Long>> ids = members.get();
        return awaitOneMemberEach(ids).or(() -> removeSurplus(ids));
    }

    /** The next step after Helm has changed the StatefulSet. */
    Step rollOut() {
        if (release.isShrinking()) {
            return new Step.Wait("another job is removing members");
        }
        if (release.replicas() != wanted) {
            return new Step.Wait(
                    "the StatefulSet has " + release.replicas()
                            + " replicas, but the Helm chart specifies "
                            + wanted + " members");
        }
        if (!release.isFounded() && release.readyCount() > 0) {
            return new Step.MarkFounded();
        }
        return restartBroken().or(this::awaitOneCluster).or(this::changeMembers)
                .or(this::awaitWanted).or(this::restartReady)
                .orElseGet(Step.Done::new);
    }

    /* The new template may be the repair, so such a pod must not wait until it is ready. */
    private Optional<Step> restartBroken() {
        return release.pods().stream().filter(pod -> pod.isOutdated() && isDispensable(pod))
                .findFirst().map(Step.DeletePod::new);
    }

    private boolean isDispensable(Release.Pod pod) {
        int membersMax = Math.max(wanted, release.claims().size());
        boolean hasMajority = release.readyCount() > membersMax / 2;
        boolean isClusterDown = release.pods().stream()
                .noneMatch(one -> one.isReady() || one.health() == Release.Health.UNREADY);
        if (isLosingVolume(pod.ordinal()) && !hasMajority) {
            return false; // Only the pod keeps its volume from being deleted.
        }
        return switch (pod.health()) {
            case STOPPED -> true;
            case STUCK -> pod.isEmpty() || hasMajority || isClusterDown;
            case UNREADY -> pod.isEmpty() || hasMajority;
            case TERMINATING, READY, AVAILABLE -> false;
        };
    }

    private Optional<Step> awaitOneCluster() {
        return Agreement.of(release.pods().stream()).splitBrain().map(Step.Wait::new);
    }

    private Optional<Step> changeMembers() {
        boolean mayDiffer = release.readyCount() != wanted
                || Agreement.of(wantedPods()).countsOtherThan(wanted)
                || release.claims().stream().anyMatch(claim -> claim.ordinal() >= wanted);
        if (!mayDiffer || release.readyCount() == 0) {
            return Optional.empty();
        }
        Map<Integer, List<Long>> ids = members.get();
        return awaitOneMemberEach(ids).or(() -> deleteRetired(ids)).or(() -> addMissing(ids))
                .or(() -> removeSurplus(ids));
    }

    /* A pod's second member may count for the quorum, but never votes. Only the operator removes it. */
    private Optional<Step> awaitOneMemberEach(Map<Integer, List<Long>> ids) {
        return ids.entrySet().stream().filter(pod -> pod.getValue().size() > 1).findFirst()
                .map(pod -> new Step.Wait(explainTwins(pod.getKey(),
                        pod.getValue().stream().map(Long::toHexString).toList())));
    }

    private String explainTwins(int ordinal, List<String> twins) {
        String remedy = view(ordinal).map(MemberView::id).filter(twins::contains)
                .map(running -> "The pod runs " + running + ", so run: etcdctl member remove "
                        + twins.get(twins.indexOf(running) == 0 ? 1 : 0))
                .orElse("In that pod, \"etcdctl endpoint status\" shows the member that it runs."
                        + " Remove each other one with \"etcdctl member remove ID\"");
        return "the cluster lists the members " + twins + " for pod " + ordinal
                + ", which runs only one. Restarting any pod may cost the quorum. " + remedy;
    }

    private Optional<MemberView> view(int ordinal) {
        return release.pod(ordinal).flatMap(Release.Pod::view);
    }

    /* Kubernetes keeps a deleted claim as long as a pod uses it. The next pod then gets a new one. */
    private Optional<Step> deleteRetired(Map<Integer, List<Long>> ids) {
        return release.claims().stream()
                .filter(claim -> claim.isRetired() && !ids.containsKey(claim.ordinal()))
                .<Step>flatMap(claim -> claim.isTerminating()
                        ? release.pod(claim.ordinal()).stream()
                                .filter(pod -> pod.health() != Release.Health.TERMINATING)
                                .map(Step.DeletePod::new)
                        : Stream.of(new Step.DeleteClaim(claim)))
                .findFirst();
    }

    /* A new member votes only once it has the log (ADR 6), so it costs no quorum. A pod that already runs a member needs no other, even
     * if the cluster lists it under the host name of an earlier clusterDomain. */
    private Optional<Step> addMissing(Map<Integer, List<Long>> ids) {
        return release.claims().stream()
                .filter(claim -> !claim.isRetired() && !claim.isTerminating())
                .map(Release.Claim::ordinal)
                .filter(ordinal -> ordinal < wanted && !ids.containsKey(ordinal))
                .filter(ordinal -> view(ordinal).isEmpty())
                .min(Comparator.naturalOrder()).map(Step.AddMember::new);
    }

    /* Members that are down go first: the others may be needed for the quorum that removes them. */
    private Optional<Step> removeSurplus(Map<Integer, List<Long>> ids) {
        return ids.keySet().stream().filter(ordinal -> ordinal >= wanted)
                .min(Comparator.comparing(this::isReliable)
                        .thenComparing(Comparator.reverseOrder()))
                .map(ordinal -> awaitWanted().or(() -> retire(ordinal))
                        .orElse(new Step.RemoveMember(ordinal,
                                requireNonNull(ids.get(ordinal)).getFirst())));
    }

    private Optional<Step> retire(int ordinal) {
        return release.claim(ordinal).filter(claim -> !claim.isRetired())
                .map(Step.RetireClaim::new);
    }

    private Optional<Step> awaitWanted() {
        return IntStream.range(0, wanted).filter(ordinal -> !isReliable(ordinal)).boxed()
                .min(Comparator.comparing(ordinal -> !isLosingVolume(ordinal)))
                .map(ordinal -> "pod " + ordinal + " is not available" + explain(ordinal))
                .or(() -> Agreement.of(wantedPods()).dissent()).map(Step.Wait::new);
    }

    /* A member whose claim is being deleted still serves, but loses its data with its pod. A smaller cluster must not depend on it. */
    private boolean isReliable(int ordinal) {
        return release.isAvailable(ordinal) && !isLosingVolume(ordinal);
    }

    private boolean isLosingVolume(int ordinal) {
        return release.claim(ordinal).filter(Release.Claim::isTerminating).isPresent();
    }

    private String explain(int ordinal) {
        if (isLosingVolume(ordinal)) {
            return ": its claim is being deleted, so the pod's data will be lost when you delete the pod. If a"
                    + " majority of the members keep their volumes, delete the pod. Otherwise save a snapshot first";
        }
        PodReport report = release.pod(ordinal).map(Release.Pod::report)
                .orElse(new PodReport.Silent("it does not exist"));
        return switch (report) {
            case PodReport.Silent(String reason) -> ": " + reason;
            case PodReport.Empty empty -> ": its data directory is empty, and " + empty.waiting();
            case PodReport.Member(var view) when view.leader().isEmpty() -> ": it has no leader"
                    + (view.members().size() > wanted
                            ? ", and its cluster has %1$s members. If this persists, run helm upgrade with at least %1$s members"
                                    .formatted(view.members().size())
                            : "");
            case PodReport.Member _ -> "";
        };
    }

    private Stream<Release.Pod> wantedPods() {
        return release.pods().stream().filter(pod -> pod.ordinal() < wanted);
    }

    private Optional<Step> restartReady() {
        return release.pods().reversed().stream()
                .filter(pod -> pod.ordinal() < wanted && pod.isOutdated()).findFirst()
                .map(Step.EvictPod::new);
    }
}
