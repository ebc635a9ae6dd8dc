// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import io.jangada.server.internal.health.MemberView;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An installation of the chart, as Kubernetes shows it at one moment. An ordinal is the number at the end of a pod's name.
 *
 * @param replicas how many pods the StatefulSet wants
 * @param pods those that exist, in the order of their ordinals
 * @param claims the claims of their volumes, which outlive the pods
 * @param isFounded whether a member with an empty volume can only join a cluster, even if all volumes are empty
 * @param isShrinking whether the hook that removes members runs
 */
record Release(int replicas, List<Pod> pods, List<Claim> claims, boolean isFounded,
        boolean isShrinking) {

    Release {
        pods = pods.stream().sorted(Comparator.comparingInt(Pod::ordinal)).toList();
        claims = List.copyOf(claims);
    }

    /** How much a pod can do for the quorum. */
    enum Health {
        /** Kubernetes is deleting the pod. */
        TERMINATING,
        /** Its member does not run. */
        STOPPED,
        /** Its member runs, and has not been ready for a minute. */
        STUCK,
        /** Its member runs, and is not ready. It may vote all the same. */
        UNREADY,
        /** Its member serves and votes. */
        READY,
        /** It has been ready for the StatefulSet's {@code minReadySeconds}. */
        AVAILABLE
    }

    /**
     * A member's pod.
     *
     * @param uid tells it from earlier and later pods of the same name
     * @param isOutdated whether it was made from an earlier template
     */
    record Pod(int ordinal, String uid, Health health, boolean isOutdated, PodReport report) {
        boolean isEmpty() {
            return report instanceof PodReport.Empty;
        }

        Optional<MemberView> view() {
            return report instanceof PodReport.Member(var view)
                    ? Optional.of(view)
                    : Optional.empty();
        }

        boolean isReady() {
            return health == Health.READY || health == Health.AVAILABLE;
        }
    }

    /**
     * The claim of a member's volume.
     *
     * @param isRetired whether a job has begun to remove the member that used the volume. A removed member's data never starts again
     */
    record Claim(int ordinal, String uid, boolean isRetired,
            boolean isTerminating) {}

    Optional<Pod> pod(int ordinal) {
        return pods.stream().filter(pod -> pod.ordinal() == ordinal).findAny();
    }

    Optional<Claim> claim(int ordinal) {
        return claims.stream().filter(claim -> claim.ordinal() == ordinal).findAny();
    }

    boolean isAvailable(int ordinal) {
        return pod(ordinal).filter(pod -> pod.health() == Health.AVAILABLE && !pod.isEmpty()
                && !(pod.report() instanceof PodReport.Silent)).isPresent();
    }

    long readyCount() {
        return pods.stream().filter(Pod::isReady).count();
    }
}
