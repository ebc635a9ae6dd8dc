// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.Run;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Spreads the {@link ValidGenerations} to all connected hosts, whether or not they share a group with this one.
 *
 * <p>Each introduction of a peer gets notices in reply, until that run of the peer has confirmed them all. A new run gets them again: it may
 * have crashed before it stored them, or have another disk.
 *
 * <p>Thread-safe: one lock, not held while it sends.
 */
public final class RecoveryNotices {
    /** The notices in reply to one introduction. A peer introduces itself at least once a second. */
    static final int NOTICES_MAX = 100;

    /** What one run of a peer still has to confirm. */
    private static final class Backlog {
        private final Run run;
        private final SequencedSet<Long> groups = new LinkedHashSet<>();
        private long seenChange;

        Backlog(Run run) {
            this.run = run;
        }
    }

    private final ValidGenerations generations;
    private final Peers peers;
    private final Run run;
    private final Map<Long, Backlog> backlogs = new HashMap<>();

    /** @param run this host's run */
    public RecoveryNotices(ValidGenerations generations, Peers peers, Run run) {
        this.generations = generations;
        this.peers = peers;
        this.run = run;
    }

    /** Tells {@code peer} of the recoveries of {@code groups}, if they have any. */
    public void tell(Collection<Long> groups, Consumer<PeerMessage> peer) {
        if (groups.isEmpty()) {
            return;
        }
        groups.stream().filter(group -> !generations.of(group).isEmpty()).sorted()
                .forEach(group -> {
                    Lineage lineage = generations.of(group);
                    peer.accept(new PeerMessage.Superseded(group, lineage.newestTerm(), lineage));
                });
    }

    /** Replies to an introduction with the notices whose turn it is. */
    public void introduced(long peer, Run peersRun, Consumer<PeerMessage> reply) {
        tell(takeTurn(peer, peersRun), reply);
    }

    private synchronized List<Long> takeTurn(long peer, Run peersRun) {
        Backlog backlog = backlogs.get(peer);
        if (backlog == null || !backlog.run.equals(peersRun)) {
            backlogs.keySet().removeIf(other -> peers.introduction(other) == null);
            backlog = new Backlog(peersRun);
            backlogs.put(peer, backlog);
        }
        backlog.seenChange = generations.collectChanges(backlog.seenChange, backlog.groups);
        if (backlog.groups.isEmpty()) {
            return List.of();
        }
        List<Long> turn = backlog.groups.stream().limit(NOTICES_MAX).toList();
        for (long group : turn) {
            backlog.groups.addLast(group);
        }
        return turn;
    }

    public void receive(PeerMessage.Superseded notice, Consumer<PeerMessage> reply) {
        generations.learn(notice.group(), notice.lineage());
        reply.accept(
                new PeerMessage.LineageKnown(run, notice.group(), generations.of(notice.group())));
    }

    public void receive(long peer, PeerMessage.LineageKnown known) {
        generations.learn(known.group(), known.lineage());
        confirm(peer, known);
    }

    private synchronized void confirm(long peer, PeerMessage.LineageKnown known) {
        Backlog backlog = backlogs.get(peer);
        if (backlog != null && backlog.run.equals(known.run())
                && known.lineage().equals(generations.of(known.group()))) {
            backlog.groups.remove(known.group());
        }
    }
}
