// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Knows which run of this member each peer has recorded, and decides what that proves (docs/spec/Witness.tla). A run that the directory
 * does not remember proves a loss, unless the peer has lost data itself. Belongs to the node loop, unless a method says otherwise.
 */
public final class Witnesses {
    /** What the run in a peer's answer proves. */
    enum Verdict {
        /** This member may follow that run, or it is the current one. */
        NO_LOSS,
        /** The peer may run on the wrong directory. Its own check will tell. */
        UNDECIDED,
        /** The peer still hears that run, so two processes have this member's ID. */
        SECOND_PROCESS,
        /** The directory lacks that run. */
        LOST_RUN,
        /** The peer had accepted the current run, so that run has taken its place. */
        SUCCESSOR
    }

    private final MemberFile file;
    private final PromiseLedger ledger;
    private final LossScope scope;
    /** By peer, this member's run that the peer has recorded. */
    private final Map<Long, Run> named = new ConcurrentHashMap<>();
    /** The peers that have recorded the current run. */
    private final Set<Long> acceptedBy = new HashSet<>();
    /** The peers that have named a run of another directory. */
    private final Set<Long> knewLostRun = ConcurrentHashMap.newKeySet();
    /** By peer, the unknown run that it named while it had lost data itself. */
    private final Map<Long, Run> excused = new ConcurrentHashMap<>();
    /** Those of them that a peer named from a directory whose runs this member had not accepted. */
    private final Set<Run> disowned = ConcurrentHashMap.newKeySet();

    public Witnesses(MemberFile file, PromiseLedger ledger, LossScope scope) {
        this.file = file;
        this.ledger = ledger;
        this.scope = scope;
    }

    /**
     * Takes the run of this member that {@code report} names. A peer that has itself lost data proves nothing by it. Its directory may be
     * an older copy, or may have met this member while both lacked their volumes. It has been in no quorum since.
     */
    public void receiveReport(long peer, Report report) {
        if (ledger.admitsLoss(peer, report) && !file.saved().remembers(report.known())) {
            if (!scope.hasFoundLoss()) { // Otherwise it is just an earlier run of this member's lost directory.
                disowned.add(report.known());
            }
            excused.put(peer, report.known());
        }
        peerNames(peer, report.known());
    }

    /** Takes the run of this member that {@code answer} names. Returns {@code SUCCESSOR} only once for each time that a peer changes sides. */
    Verdict receiveAnswer(long peer, ReportAnswer answer) {
        ledger.answeredBy(peer, answer.sender());
        Run run = answer.known();
        peerNames(peer, run);
        if (answer.isAlive() && file.saved().ranElsewhere(run)) {
            return Verdict.SECOND_PROCESS;
        }
        if (mayFollow(peer, run)) {
            return Verdict.NO_LOSS;
        }
        if (ledger.doubts(peer) && !file.saved().isProvisional) {
            return Verdict.UNDECIDED; // Each doubts the other. A third member settles that.
        }
        if (mayHaveGoneBack(peer)) {
            if (ledger.of(peer).anyReport(report -> report.loss() != null)) {
                excused.put(peer, run);
            }
            return Verdict.UNDECIDED;
        }
        return acceptedBy.remove(peer) ? Verdict.SUCCESSOR : Verdict.LOST_RUN;
    }

    private void peerNames(long peer, Run run) {
        named.put(peer, run);
        if (run.equals(file.saved().run())) {
            acceptedBy.add(peer);
        } else if (file.saved().ranElsewhere(run)) {
            knewLostRun.add(peer);
        }
    }

    /* The peer had accepted this run. Either another process has followed, or the peer is an older copy. Its own check tells which. */
    private boolean mayHaveGoneBack(long peer) {
        return acceptedBy.contains(peer) && !ledger.of(peer).anyReport(GroupReport::votes);
    }

    /**
     * Whether {@code peer} has recorded the current run, or has no room to record this member. A peer on a new directory records it only
     * after its own loss.
     */
    public boolean counts(long peer, ReportAnswer answer) {
        return answer.known().equals(file.saved().run())
                || (answer.known().equals(Run.NONE) && !ledger.doubts(peer));
    }

    /** This member's run that {@code peer} has recorded. Any thread. */
    Run namedBy(long peer) {
        return named.getOrDefault(peer, Run.NONE);
    }

    /** Whether this member may tell {@code peer} that it follows {@code run}. Any thread. */
    boolean mayFollow(long peer, Run run) {
        return file.saved().remembers(run) || run.equals(excused.get(peer));
    }

    /** Whether {@code peer} has recorded a run of this member that the data directory does not remember. Any thread. */
    public boolean knowsMissingRun(long peer) {
        return !mayFollow(peer, namedBy(peer));
    }

    /** Whether {@code peer} has named a run of this member that ran on another directory. Any thread. */
    public boolean knewLostRun(long peer) {
        return knewLostRun.contains(peer);
    }

    /** Whether the promises that {@code peer} remembers belong to a run that proves no loss. */
    boolean isExcused(long peer) {
        return excused.containsKey(peer);
    }

    /** See {@link Report#disowns}, which only peers of release 0.7.0 read. Any thread. */
    boolean isDisowned(Run run) {
        return disowned.contains(run);
    }
}
