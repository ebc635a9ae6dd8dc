// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

/** The next thing that a job does. */
sealed interface Step {
    /** The release is as the chart wants it. */
    record Done() implements Step {}

    /** No step is safe now. */
    record Wait(String reason) implements Step {}

    /** Makes members with an empty volume join the cluster from now on. */
    record MarkFounded() implements Step {}

    /** Restarts a pod that is ready, if the disruption budget allows it. */
    record EvictPod(Release.Pod pod) implements Step {}

    /** Restarts a pod that the quorum does not need. The disruption budget would refuse this while there is no majority. */
    record DeletePod(Release.Pod pod) implements Step {}

    /** Adds the member of a pod to the cluster. */
    record AddMember(int ordinal) implements Step {}

    /** Marks a claim before its member is removed. A job deletes no claim without this mark. */
    record RetireClaim(Release.Claim claim) implements Step {}

    /** Removes the member of a pod from the cluster. */
    record RemoveMember(int ordinal, long memberId) implements Step {}

    /** Deletes the volume of a removed member. */
    record DeleteClaim(Release.Claim claim) implements Step {}
}
