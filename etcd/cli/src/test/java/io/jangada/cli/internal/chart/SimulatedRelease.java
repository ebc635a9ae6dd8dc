// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The objects of a release, Kubernetes' controllers, and a client that writes to every cluster. */
final class SimulatedRelease {
    static final int PODS_MAX = 7;
    /** No container starts with this template. */
    static final int BROKEN_TEMPLATE = -1;

    final Map<Integer, SimulatedPod> pods = new TreeMap<>();
    final Map<Integer, Volume> volumes = new TreeMap<>();
    /** Zero while the release is not installed. */
    int replicas;
    int template;
    boolean isFounded;
    /** The cluster that has acknowledged writes. */
    @Nullable
    SimulatedCluster served;

    private final Map<String, SimulatedCluster> clusters = new TreeMap<>();
    private final List<String> lines = new ArrayList<>();
    private int uidCount;

    /** A claim and its volume. */
    static final class Volume {
        final int ordinal;
        final String uid;
        boolean isBound;
        boolean isRetired;
        boolean isTerminating;
        SimulatedCluster.@Nullable Data data;

        Volume(int ordinal, String uid) {
            this.ordinal = ordinal;
            this.uid = uid;
        }
    }

    /** Makes one change to the pod or the claim of {@code ordinal}. A deleted claim stays as long as its pod. */
    void reconcile(int ordinal) {
        SimulatedPod pod = pods.get(ordinal);
        Volume volume = volumes.get(ordinal);
        if (pod != null) {
            if (pod.isTerminating) {
                pods.remove(ordinal);
            } else if (ordinal >= replicas) {
                pod.isTerminating = true;
            } else {
                pod.volume.isBound = true;
            }
        } else if (volume != null && volume.isTerminating) {
            volumes.remove(ordinal);
        } else if (ordinal < replicas) {
            pods.put(ordinal, new SimulatedPod(this,
                    volumes.computeIfAbsent(ordinal, _ -> new Volume(ordinal, newUid()))));
        }
    }

    /** Fails if a second cluster ever serves. */
    void write() {
        for (SimulatedCluster cluster : clusters.values()) {
            if (cluster.maybeWrite() && !cluster.equals(served)) {
                assertThat(served).as("a cluster that served before " + cluster.id).isNull();
                served = cluster;
            }
        }
    }

    /** Whether most members keep their data without {@code lost}. */
    boolean keepsMajorityWithout(Volume lost) {
        return served != null && volumes.values().stream()
                .filter(volume -> !volume.equals(lost) && !volume.isTerminating
                        && volume.data != null
                        && volume.data.votes() && volume.data.hasEntries())
                .count() > served.members.size() / 2;
    }

    /** Whether exactly the wanted pods are members, and all are up to date, ready and name one leader. */
    boolean isComplete(int wanted) {
        return served != null && served.members.size() == wanted
                && IntStream.range(0, wanted).allMatch(ordinal -> pod(ordinal)
                        .filter(pod -> pod.isReady() && pod.template == template)
                        .flatMap(SimulatedPod::member).filter(SimulatedCluster.Data::knowsLeader)
                        .isPresent());
    }

    Release look(boolean isShrinking) {
        return new Release(replicas,
                pods.values().stream().map(pod -> new Release.Pod(pod.ordinal, pod.uid,
                        pod.health(), pod.template != template, pod.report())).toList(),
                claims(), isFounded, isShrinking);
    }

    List<Release.Claim> claims() {
        return volumes.values().stream().map(volume -> new Release.Claim(volume.ordinal, volume.uid,
                volume.isRetired, volume.isTerminating)).toList();
    }

    Optional<SimulatedPod> pod(int ordinal) {
        return Optional.ofNullable(pods.get(ordinal));
    }

    Optional<Volume> volume(int ordinal) {
        return Optional.ofNullable(volumes.get(ordinal));
    }

    PodReport ask(int ordinal) {
        return pod(ordinal).map(SimulatedPod::report).orElse(new PodReport.Silent("no pod"));
    }

    SimulatedCluster cluster(String id, int founderCount) {
        return clusters.computeIfAbsent(id, _ -> new SimulatedCluster(id, founderCount,
                pods.values()));
    }

    String newUid() {
        return "u" + uidCount++;
    }

    /** Drops a line that has just been logged. */
    void log(String line) {
        if (!lines.subList(Math.max(0, lines.size() - 3), lines.size()).contains(line)) {
            lines.add(line);
        }
    }

    String logged() {
        return String.join("\n", lines);
    }
}
