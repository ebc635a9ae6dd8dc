// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Takes the steps that {@link RolloutRules} chooses, and logs them. After a step that failed, it looks at the release again. For one thread. */
final class Rollout {
    private static final long PAUSE_MILLIS_MIN = 100;
    private static final long PAUSE_MILLIS_MAX = 10_000;

    private final ReleaseObjects objects;
    private final Members members;

    /** Chooses the next step. */
    interface Rules {
        Step next(Release seen) throws IOException;
    }

    Rollout(ReleaseObjects objects, Members members) {
        this.objects = objects;
        this.members = members;
    }

    /** Returns when {@code rules} have no more steps. A pod may be down for days, so the pauses grow while nothing changes. */
    void run(Rules rules) throws InterruptedException {
        String last = "";
        long pauseMillis = 0;
        while (true) {
            String outcome;
            try {
                Step step = rules.next(objects.look());
                outcome = take(step);
                if (step instanceof Step.Done) {
                    StandardError.say(outcome);
                    return;
                }
            } catch (IOException | CommandFailure failed) {
                outcome = "waiting: " + failed.getMessage();
            }
            if (!outcome.equals(last)) {
                StandardError.say(outcome);
                last = outcome;
                pauseMillis = 0;
            }
            pauseMillis = Math.min(pauseMillis + PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
            TimeUnit.MILLISECONDS.sleep(pauseMillis);
        }
    }

    /** Returns the line for the log. */
    private String take(Step step) throws IOException {
        return switch (step) {
            case Step.Done _ -> "done";
            case Step.Wait(String reason) -> "waiting: " + reason;
            case Step.MarkFounded _ -> {
                objects.markFounded();
                yield "the cluster exists: from now on, a pod with an empty volume joins this cluster";
            }
            case Step.EvictPod(var pod) -> {
                objects.evict(pod);
                yield "restarting pod " + pod.ordinal();
            }
            case Step.DeletePod(var pod) -> {
                objects.delete(pod);
                yield "restarting pod " + pod.ordinal()
                        + ", which the quorum does not need";
            }
            case Step.AddMember(int ordinal) -> {
                members.add(ordinal);
                yield "added the member of pod " + ordinal;
            }
            case Step.RetireClaim(var claim) -> {
                objects.retire(claim);
                yield "marked the volume of pod " + claim.ordinal() + " for deletion";
            }
            case Step.RemoveMember(int ordinal, long memberId) -> {
                members.remove(memberId);
                yield "removed the member of pod " + ordinal;
            }
            case Step.DeleteClaim(var claim) -> {
                objects.delete(claim);
                yield "deleted the volume of pod " + claim.ordinal();
            }
        };
    }
}
