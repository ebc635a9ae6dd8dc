// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides whether a pod with an empty volume founds a cluster (ADR 41, ChartFounding.tla). It founds one only if every volume of the release
 * has a pod, and all pods name the same cluster and have no entries. It does no I/O. For one thread.
 */
final class FoundingRules {
    /** What the pod does next. */
    sealed interface Decision {}

    /** No volume holds data. The pods of {@code claims} found a cluster. */
    record Found(List<Release.Claim> claims) implements Decision {}

    /** A cluster exists. */
    record Join() implements Decision {}

    /** There is no proof of either. */
    record Wait(String reason) implements Decision {}

    private final int self;
    private final Function<List<Release.Claim>, String> clusterId;
    /** The answers since the proposal has changed, by ordinal. */
    private final Map<Integer, PodReport> reports = new HashMap<>();
    private Decision byClaims = new Wait("the claims are not known yet");

    /** {@code clusterId} must give different claims different IDs. */
    FoundingRules(int self, Function<List<Release.Claim>, String> clusterId) {
        this.self = self;
        this.clusterId = clusterId;
    }

    /** Takes what Kubernetes shows, with the claims in order. The pod must publish the new {@link #proposal} before it asks the others. */
    void see(int replicas, List<Release.Claim> claims) {
        Decision next = judge(replicas, claims);
        if (!next.equals(byClaims)) {
            byClaims = next;
            reports.clear();
        }
    }

    /* An unbound claim counts too: it may get its data from a snapshot or a retained volume. */
    private Decision judge(int replicas, List<Release.Claim> claims) {
        for (Release.Claim claim : claims) {
            if (claim.ordinal() >= replicas) {
                return new Wait("volume " + claim.ordinal() + " has no pod, and may hold data:"
                        + " upgrade with more members, or delete its claim to give up that data");
            }
            if (claim.isTerminating()) {
                return new Wait("the claim of pod " + claim.ordinal()
                        + " is being deleted");
            }
        }
        return self < replicas && claims.size() == replicas
                ? new Found(claims)
                : new Wait(claims.size() + " of " + replicas
                        + " pods have a claim, and a new cluster needs all");
    }

    /** The ID of the cluster that this pod would found; empty if it would found none. */
    String proposal() {
        return byClaims instanceof Found(var claims) ? clusterId.apply(claims) : "";
    }

    /** Takes a pod's answer. A founder is silent while its member starts, so silence does not withdraw an agreement. */
    void hear(int ordinal, PodReport report) {
        if (!(report instanceof PodReport.Silent) || objection(ordinal).isPresent()) {
            reports.put(ordinal, report);
        }
    }

    /* A member that joins cannot vote before it has the log. So no pod joins founders that still need its vote. */
    Decision decide() {
        if (reports.values().stream().anyMatch(FoundingRules::showsCluster)) {
            return new Join();
        }
        if (!(byClaims instanceof Found(var claims))) {
            return byClaims;
        }
        return claims.stream().map(Release.Claim::ordinal).filter(ordinal -> ordinal != self)
                .flatMap(ordinal -> objection(ordinal).map(text -> "pod " + ordinal + " " + text)
                        .stream())
                .findFirst().<Decision>map(Wait::new).orElse(byClaims);
    }

    private static boolean showsCluster(PodReport report) {
        return report instanceof PodReport.EarlierRelease
                || (report instanceof PodReport.Member(var view) && view.hasEntries());
    }

    private Optional<String> objection(int ordinal) {
        return switch (reports.getOrDefault(ordinal, new PodReport.Silent("not asked yet"))) {
            case PodReport.Silent(String reason) ->
                Optional.of("may hold data, and does not answer (" + reason + ")");
            case PodReport.EarlierRelease ignored -> Optional.of("may hold data");
            case PodReport.Member(var view) when view.hasEntries() -> Optional.of("holds data");
            case PodReport.Member(var view) -> unlessProposed(view.cluster(),
                    "belongs to a cluster with other volumes, which has elected no leader there");
            case PodReport.Empty empty ->
                unlessProposed(empty.proposal(), "has not agreed to found this cluster");
        };
    }

    private Optional<String> unlessProposed(String cluster, String objection) {
        return cluster.equals(proposal()) ? Optional.empty() : Optional.of(objection);
    }
}
