// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import io.jangada.raftnode.TraceStep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongFunction;

/**
 * Puts the steps that the members took for one request into one list. Immutable.
 *
 * @param call the request
 * @param self the member that answered it
 * @param names returns the name of a member by its ID
 */
record RequestSteps(Finished call, long self, LongFunction<String> names) {

    /**
     * All steps in the order of their times.
     *
     * @param recorded the steps of each member, by the clock of {@code self}
     */
    List<Step> of(Map<Long, List<TraceStep>> recorded) {
        RequestTrace requestTrace = call.notes();
        List<Step> steps = new ArrayList<>();
        steps.add(own("received", call.received()));
        if (requestTrace.way() == RequestTrace.Way.PROPOSAL) {
            steps.add(own("proposed", requestTrace.begun()));
        }
        recorded.forEach((member, taken) -> taken.forEach(step -> steps.add(step(step, member))));
        if (requestTrace.way() == RequestTrace.Way.READ && requestTrace.index() > 0) {
            steps.add(own("applied", requestTrace.ended()));
        }
        if (requestTrace.way() != RequestTrace.Way.PROPOSAL
                && !requestTrace.answered().equals(Moment.NEVER)) {
            steps.add(own("read", requestTrace.answered()));
        }
        steps.add(own("answered", call.ended()));
        steps.sort(Comparator.comparingLong(step -> step.nanos().orElseThrow()));
        return steps;
    }

    private Step own(String name, Moment at) {
        return new Step(name, names.apply(self), "", at.thread(), since(at.nanos()), index());
    }

    private Step step(TraceStep step, long member) {
        String name = switch (step.kind()) {
            case FORWARDED -> "forwarded";
            case APPENDED -> "appended";
            case SENT -> "sent";
            case WRITTEN -> "written";
            case FORCED -> "forced";
            case ACKNOWLEDGED -> "acknowledged";
            case COMMITTED -> "committed";
            case APPLYING -> "applying";
            case APPLIED -> "applied";
            case READ_ASKED -> "index asked";
            case READ_TAKEN -> member == self ? "index asked" : "quorum asked";
            case READ_CONFIRMED -> "confirmed";
            case READ_INDEX_KNOWN -> "index known";
        };
        boolean hasPeer = step.member() != member && step.kind() != TraceStep.Kind.READ_TAKEN;
        return new Step(name, names.apply(member), hasPeer ? names.apply(step.member()) : "",
                step.thread(), since(step.nanos()), index());
    }

    private OptionalLong since(long nanos) {
        return OptionalLong.of(nanos - call.received().nanos());
    }

    private long index() {
        return call.notes().way() == RequestTrace.Way.PROPOSAL ? call.notes().index() : 0;
    }
}
