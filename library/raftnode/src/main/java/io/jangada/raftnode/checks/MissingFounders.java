// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.checks;

import io.jangada.raftnode.repair.VotingRight;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.status.internal.MemberProblem;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Tells the operator for which voters a new directory waits. Belongs to the node loop, except {@link #problem}. */
final class MissingFounders {
    private static final Logger LOGGER = System.getLogger(MissingFounders.class.getName());
    /** Founders that start together have answered by then. */
    private static final long WARN_NANOS = Duration.ofSeconds(10).toNanos();

    private final Group group;
    private final VotingRight right;
    private final long startNanos;
    private List<Long> logged = List.of();

    MissingFounders(Group group, VotingRight right) {
        this.group = group;
        this.right = right;
        startNanos = group.nanos();
    }

    void tick() {
        if (!isIdle() && group.nanos() - startNanos >= WARN_NANOS) {
            logged = right.missingFounders();
            LOGGER.log(group.level(Level.WARNING, "a new data directory waits for all voters"),
                    explain(logged) + group.logFields());
        }
    }

    /** Whether the log names all voters that are missing, or the program reports them itself. */
    boolean isIdle() {
        return !group.advisesDeclareNew() || logged.containsAll(right.missingFounders());
    }

    Optional<MemberProblem> problem() {
        return Optional.of(right.missingFounders()).filter(ids -> !ids.isEmpty())
                .map(ids -> new MemberProblem.FoundersMissing(ids, explain(ids)));
    }

    private String explain(List<Long> missing) {
        return "the data directory is new, so the member votes only after each voter has responded once, and the"
                + " members " + Comparisons.hex(missing)
                + " have not. Start the group on them, with GroupStart.NEW and the same members. If this member has"
                + " run before, check that its volume is mounted. Only if it has never run in this group, you can"
                + " do without them: stop the group, call RaftHost.declareNew(" + group.id()
                + "), and start it again";
    }
}
