// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.proposals;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.Schema;
import io.jangada.raftnode.loops.LogLevels;
import io.jangada.raftnode.peers.PeerClocks;
import io.jangada.raftnode.sessions.OpenCalls;
import io.jangada.raftnode.sessions.SessionClock;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.raftnode.sessions.SessionSearch;
import io.jangada.raftnode.sessions.SessionSetup;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupPart;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the commands of sessions. It checks this member's clock, and puts the limits of the sessions into the log.
 * Thread-safe, except the methods of a {@link GroupPart}.
 *
 * <p>Entries from 0.3.0 or earlier have no limits. A member applies them with its configured limits, takes a snapshot so that they are
 * never replayed, and proposes those limits. Until it has applied them, it takes no part in comparisons of the members.
 *
 * @param <R> the result of a command
 */
public final class SessionProposals<R> implements GroupPart {
    private static final Logger LOGGER = System.getLogger(SessionProposals.class.getName());
    /** No session has this ID, and the table's time never goes back. */
    private static final SessionCommand NO_EFFECT = new SessionCommand.Renew(0, 0);
    private static final int CALL_HEADER_BYTES = new SessionCommand.Call(0, 0, 0, 0, Bytes.EMPTY)
            .encode().size();

    private final Group group;
    private final Proposals<R> proposals;
    private final PeerClocks clocks;
    private final SessionClock clock;
    private final @Nullable SessionSetup sessions;
    private long owingTicks;
    private boolean hasWarned;

    /** @param sessions null if the state machine has none */
    public SessionProposals(Group group, Proposals<R> proposals, @Nullable SessionSetup sessions,
            PeerClocks clocks, LogLevels levels) {
        this.group = group;
        this.proposals = proposals;
        this.clocks = clocks;
        clock = new SessionClock(group.id(), group.memberId(),
                limit -> clocks.isOwnAhead(group.members(), limit),
                sessions == null ? Duration.ZERO : sessions.limits().idleMax(), levels);
        this.sessions = sessions;
    }

    /** Opens a session at the time {@code millis}, and makes this member's limits those of the group. */
    public CompletableFuture<ProposalResult<R>> open(long millis) {
        return sessions == null
                ? CompletableFuture.failedFuture(SessionSearch.hidden())
                : unlessAhead(withLimits(new SessionCommand.Open(millis)), 1);
    }

    /** Proposes a call or a renewal. The limits go first, unless this member knows that the log has some. */
    public CompletableFuture<ProposalResult<R>> propose(Bytes command, int version) {
        if (sessions == null || sessions.hasLoggedLimits() || command.size() > commandBytesMax()) {
            return unlessAhead(command, version);
        }
        return proposeLimits().thenCompose(result -> switch (result) {
            case ProposalResult.Applied<R> _ -> unlessAhead(command, version);
            case ProposalResult.Refused<R> refused -> CompletableFuture.completedFuture(refused);
            case ProposalResult.Unknown<R> _ ->
                proposals.refuse(command, DropReason.NO_ANSWER);
        });
    }

    /** Proposes an entry that needs neither the limits nor this member's clock. */
    public CompletableFuture<ProposalResult<R>> proposeAsItIs(SessionCommand command) {
        return proposals.proposeToSessions(command.encode(), 1, 0);
    }

    private CompletableFuture<ProposalResult<R>> unlessAhead(Bytes command, int version) {
        return clock.isFarAhead()
                ? proposals.refuse(command, DropReason.CLOCK_AHEAD)
                : proposals.proposeToSessions(command, version, 0);
    }

    private CompletableFuture<ProposalResult<R>> proposeLimits() {
        return proposals.proposeToSessions(withLimits(NO_EFFECT), 1, 0);
    }

    private Bytes withLimits(SessionCommand command) {
        return new SessionCommand.WithLimits(command, requireNonNull(sessions).limits()).encode();
    }

    /** The size of the largest encoded {@link SessionCommand}. */
    public int commandBytesMax() {
        return group.config().limits().proposalBytesMax()
                - (sessions != null && sessions.isAdded() ? SessionSetup.MARK.size() : 0);
    }

    /** Throws unless the group's state machine has {@code schema}. */
    public void requireSchema(Schema<?, ?, ?, ?> schema) {
        if (sessions == null) {
            throw SessionSearch.hidden();
        }
        if (!sessions.hasSchema(schema)) {
            throw new IllegalArgumentException("the state machine of group " + group.id()
                    + " has another schema or none: pass this very Schema to the constructor of its SessionStateMachine");
        }
    }

    /** Throws if no session could propose a call of {@code command}. Returns the {@linkplain Proposals#neededVersion version that it needs}. */
    int checkCall(Bytes command, int version) {
        if (sessions == null) {
            throw SessionSearch.hidden();
        }
        int bytesMax = commandBytesMax() - CALL_HEADER_BYTES;
        if (command.size() > bytesMax) {
            throw new IllegalArgumentException(
                    "the command has " + command.size() + " bytes, more than the " + bytesMax
                            + " that GroupLimits.proposalBytesMax allows for a session call");
        }
        return proposals.neededVersion(command, version);
    }

    /** This member's time of day. */
    public long nowMillis() {
        return clocks.ownMillis();
    }

    /** See {@link OpenCalls#firstNumber}. */
    public long firstCallNumber() {
        return OpenCalls.firstNumber(proposals.nextSequence());
    }

    /** Logs the limits for a table that release 0.3.0 has written. */
    @Override
    public void tick(long nowTick) {
        if (sessions != null && sessions.hasExpiredByConfiguration() && !hasWarned) {
            hasWarned = true;
            LOGGER.log(group.level(Level.WARNING, "calls of an earlier release have expired"),
                    "calls of an earlier release have expired by the configured "
                            + sessions.limits()
                            + ": if that release ran with other limits, this member lacks calls;"
                            + " then set those limits again. Keep its data,"
                            + " unless the other members are a majority and none of them has run with the wrong limits: then they repair it"
                            + " after RaftHost.discard and a start with GroupStart.JOIN and an empty state machine group="
                            + group.id()
                            + " hint=\"this member did not apply some logged calls, because their sessions"
                            + " count as expired under the current SessionLimits. Check that these limits are the"
                            + " same as before the upgrade\"");
        }
        // The first attempt waits too: this member may still find limits in the entries that it has missed.
        long timeoutTicks = group.config().electionTimeoutTicks();
        owingTicks = owesLimits() ? owingTicks + 1 : 0;
        if (owingTicks % (10 * timeoutTicks) == timeoutTicks) {
            CompletableFuture<?> _ = proposeLimits();
        }
    }

    private boolean owesLimits() {
        return sessions != null && sessions.lacksLoggedLimits() && group.status().leader() != 0;
    }

    @Override
    public boolean isIdle() {
        return !owesLimits();
    }
}
