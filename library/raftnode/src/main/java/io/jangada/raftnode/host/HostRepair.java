// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.gossip.Introductions;
import io.jangada.raftnode.gossip.LossDetection;
import io.jangada.raftnode.gossip.PeerRemovals;
import io.jangada.raftnode.gossip.RecoveryNotices;
import io.jangada.raftnode.gossip.ValidGenerations;
import io.jangada.raftnode.repair.LossScope;
import io.jangada.raftnode.repair.MemberFile;
import io.jangada.raftnode.repair.MixedVolumes;
import io.jangada.raftnode.repair.NewDirectory;
import io.jangada.raftnode.repair.PromiseLedger;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.state.Groups;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/** The parts with which a host finds lost data, and groups that a recovery has replaced. Thread-safe. */
record HostRepair(MemberFile memberFile, ValidGenerations generations, RecoveryNotices recoveries,
        MixedVolumes volumes, LossScope lossScope, PromiseLedger ledger,
        LossDetection lossDetection, Introductions introductions) {

    /** @param nonce the random number of this start */
    static HostRepair open(HostSettings from, HostLoops loops, HostDisk disk, HostPeers peers,
            GroupRegistry groups, MemberFile memberFile, NewDirectory newDirectory, long nonce,
            Consumer<Throwable> failed) throws IOException {
        Groups<ReportedGroup> reported = groups.view(RunningNode::reported);
        var generations = new ValidGenerations(from.disk(), from.walDirectory(), from.identity(),
                loops.fileWork(), loops.node(),
                group -> Optional.ofNullable(groups.get(group))
                        .ifPresent(RunningNode::lineageChanged));
        var volumes = new MixedVolumes(from.volumes(), nonce, memberFile, disk.writer()::stored);
        var scope = new LossScope(memberFile, from.volumes().lossMark(), volumes, loops.wal(),
                disk.writer()::stored, peers.storedMembers()::votesAlone);
        var ledger = new PromiseLedger(peers.known(), memberFile, disk.writer()::stored, reported,
                from.disk(), loops.fileWork(), loops.clock());
        var detection = new LossDetection(peers.known(), reported, memberFile, ledger, scope,
                newDirectory, disk.histories(), loops.clock(), loops.fileWork());
        var removals = new PeerRemovals(peers.known(), reported, peers.formerGroups(), ledger,
                peers.heartbeats(), groups.view(RunningNode::reads), loops.node());
        return new HostRepair(memberFile, generations,
                new RecoveryNotices(generations, peers.known(), memberFile.saved().run()), volumes,
                scope, ledger, detection,
                new Introductions(peers.known(), reported, detection, ledger,
                        removals, loops.node(), loops.ticks(), peers.clocks(), peers.versions(),
                        failed));
    }
}
