// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides whether a pod of the Helm chart with an empty volume bootstraps ("founds") a new cluster, joins one, or waits.
 *
 * <h2>The problem</h2>
 * Outside Kubernetes, an operator makes this choice with {@code --initial-cluster-state}. The chart cannot, because a first
 * installation and a reinstallation look the same: {@code helm uninstall} keeps the volumes, but deletes the
 * chart's record that a cluster exists. Raft needs only a majority to bootstrap, and that is not enough here:
 * <ol>
 * <li>A release runs one member, whose data is on volume 0. The operator uninstalls it, and installs it again with three
 *     members.
 * <li>Pod 0 is slow to start. Pods 1 and 2 start on new, empty volumes.
 * <li>They are a majority of three, so they could bootstrap an empty cluster and acknowledge writes.
 * <li>Pod 0 would then continue the old cluster, and one Service would send clients to two clusters (split brain).
 * </ol>
 *
 * <p><b>The rule:</b> a pod bootstraps only on proof that no volume of the release holds data. Every volume must have a pod, and
 * <em>every</em> pod must agree on the same new cluster. A silent pod may hold data, so no timeout replaces its response. In the
 * example, pods 1 and 2 wait for pod 0, learn that it has data, and join its cluster.
 *
 * <h2>The steps</h2>
 * A pod with an empty volume starts no member yet, and stays unready. {@link PodStart} repeats these steps, a second apart:
 * <ol>
 * <li>Read the number of replicas and the volume claims from the Kubernetes API ({@link #see}). If each pod has a claim, each
 *     claim has a pod, and no claim is being deleted, <em>propose</em> a cluster whose ID is a hash of the claims' UIDs.
 * <li>Publish that proposal on the metrics port ({@link WaitingPort}). Only then ask all other pods for their state
 *     ({@link #hear}).
 * <li>If any pod runs a member that has log entries from a leader, a cluster exists: <b>join</b> it, as soon as it lists this
 *     pod as a member. A member of a version that is too old to report its state counts as having entries.
 * <li>If every other pod proposes the same ID, or has already bootstrapped that ID and has no entries yet, <b>bootstrap</b>.
 *     Joining such a pod would be wrong: a joining member cannot vote, and the first election may need this pod's vote.
 * <li>Otherwise <b>wait</b>, and log the reason.
 * </ol>
 * Each pod publishes before it asks. So if two pods have different proposals, at least one sees the other's, and waits.
 * Replacing a claim or changing the number of pods changes the ID, so an agreement about the earlier volumes no longer counts.
 *
 * <h2>Afterwards</h2>
 * A pod that has data skips these steps. It never bootstraps, except to finish its own bootstrap after a crash
 * ({@link PodVolume}). Once a member is ready, the chart's rollout job records in a ConfigMap that the cluster exists
 * ({@link RolloutRules}). Pods that start later with an empty volume can only join. So an installed release that loses all its
 * volumes waits for the operator, instead of silently serving an empty store.
 *
 * <h2>Limits</h2>
 * <ul>
 * <li>A first installation needs all pods and the Kubernetes API, not just a majority of the pods.
 * <li>If the claims or the number of pods change before the first election, the bootstrap may never finish.
 * <li>A volume without a claim is invisible. If it returns later, the two clusters have different IDs and refuse each other.
 * <li>The proof assumes that nobody empties a majority of the volumes under their old claims while the pods ask each other.
 * </ul>
 *
 * <p>This rule only chooses the member's flags. The library's own checks, which {@code LogStart} explains, still follow. ADR 41
 * has the alternatives, and docs/spec/ChartFounding.tla the model. This class does no I/O, and belongs to one thread.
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
    private Decision byClaims = new Wait(
            "the pod has not read the volume claims from Kubernetes yet");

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
                return new Wait("volume " + claim.ordinal()
                        + " has no pod, and may hold data. To give it a pod,"
                        + " raise the chart value 'members' with helm upgrade");
            }
            if (claim.isTerminating()) {
                return new Wait("the volume claim of pod " + claim.ordinal()
                        + " is being deleted");
            }
        }
        return self < replicas && claims.size() == replicas
                ? new Found(claims)
                : new Wait(claims.size() + " of " + replicas
                        + " pods have a claim (PersistentVolumeClaim). A new cluster is bootstrapped only when"
                        + " every pod has one");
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
        return report instanceof PodReport.Member(var view) && view.hasEntries();
    }

    private Optional<String> objection(int ordinal) {
        return switch (reports.getOrDefault(ordinal, new PodReport.Silent("not contacted yet"))) {
            case PodReport.Silent(String reason) ->
                Optional.of("may hold data, and does not answer (" + reason + ")");
            case PodReport.Member(var view) when view.hasEntries() -> Optional.of("holds data");
            case PodReport.Member(var view) -> unlessProposed(view.cluster(),
                    "belongs to a cluster that was bootstrapped with a different set of volumes; that pod has not"
                            + " seen a leader yet");
            case PodReport.Empty empty ->
                unlessProposed(empty.proposal(), "has not agreed to bootstrap this cluster yet");
        };
    }

    private Optional<String> unlessProposed(String cluster, String objection) {
        return cluster.equals(proposal()) ? Optional.empty() : Optional.of(objection);
    }
}
