// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import io.jangada.cli.doctor.Survey.Seen;
import io.jangada.server.internal.health.OriginFacts;
import io.jangada.toolclient.output.GoText;

/**
 * Two members that follow different leaders. If a cluster was copied, both leaders may have the same ID. Immutable.
 *
 * @param behind lacks the term, the leader or a commit of the other
 * @param ahead the other
 * @param isProven whether {@code behind} has a quorum of its own; otherwise it may only have missed an election
 */
public record Dispute(Seen behind, Seen ahead, boolean isProven) {

    Finding finding() {
        String views = view(behind) + ", and " + view(ahead);
        return isProven
                ? Finding.problem("quorum",
                        "split brain: two leaders under one cluster ID: " + views,
                        OriginFacts.WAY_OUT)
                : Finding.warning("quorum", "members disagree on the leader: " + views,
                        "The member at " + behind.endpoint()
                                + " may just have missed an election; doctor could not confirm a split brain. Run"
                                + " jangada doctor again, with the endpoints of all voters.");
    }

    private static String view(Seen member) {
        return member.endpoint() + " reports leader " + GoText.id(member.status().getLeader())
                + " in term " + member.status().getRaftTerm() + " at index "
                + member.status().getRaftIndex();
    }
}
