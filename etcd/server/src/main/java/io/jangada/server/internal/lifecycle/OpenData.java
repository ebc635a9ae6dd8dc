// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.apply.TimedMachine;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.EmptyState;
import io.jangada.server.internal.datadir.Quarantine;
import io.jangada.server.internal.datadir.RebuildSteps;
import io.jangada.server.internal.datadir.StoredMember;
import io.jangada.server.internal.member.Reach;
import io.jangada.server.internal.metrics.TimedBackend;
import io.jangada.server.internal.ports.PeerKeys;
import io.jangada.server.internal.text.ScriptMessages;
import io.jangada.wal.WalFormat;
import io.jangada.wal.WalIdentity;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The second step of a start: the data directory, the state and the log. For the starting thread, which it blocks. */
final class OpenData {
    private static final Logger LOGGER = LoggerFactory.getLogger(OpenData.class);

    private final SharedParts shared;
    private final ServerConfig config;
    private final Tuning tuning;
    private final MemberHome home;
    private final DataDirectory.Identity identity;
    private final RebuildSteps rebuild;
    private final StateRepair repair;
    private final StateRoom room;
    private final MvccStore store;
    private final Map<Long, List<String>> peerUrls;
    private final boolean beganEmpty;
    private final RaftHost host;

    /** Opens the data. It first finishes an import, a forced cluster or a step of a rebuild, if one is due. */
    OpenData(SharedParts shared, PeerKeys peerKeys) throws StartException, IOException {
        this.shared = shared;
        config = shared.config();
        tuning = shared.platform().tuning();
        home = shared.teardown().ownData(shared.platform().openHome(peerKeys));
        shared.teardown().endWith(home::awaitReleased);
        rebuild = home.resume();
        identity = home.identity();
        repair = new StateRepair(identity, config.corruption().rebuild(), rebuild,
                shared.restrictions(), shared.ending());
        room = new StateRoom(
                () -> shared.ending().rebuild(RebuildReason.stuck(identity.memberId())));
        checkVolumes();
        store = openState();
        peerUrls = repair.peerUrls();
        followMembers();
        beganEmpty = isEmpty();
        host = openLog();
    }

    /* A member that rebuilds may have set its log aside on purpose. */
    private void checkVolumes() throws StartException, IOException {
        if (rebuild.step() != Quarantine.Step.NONE) {
            return;
        }
        StoppedHost files = StoredMember.host(home.disk(), config, identity);
        StateRepair.requireVolumes(files, identity);
        files.stampEmptyDirectories();
        files.lostLog().ifPresent(why -> LOGGER.error(
                "the WAL is missing reason=\"{}\" hint=\"{}\"",
                why,
                "a leader will repair this member. If the other members cannot elect one, stop this member,"
                        + " and put its whole WAL directory back"));
    }

    private MvccStore openState() throws StartException, IOException {
        MvccStore state = shared.teardown().ownData(repair.open(
                corrupt -> new TimedBackend(home.openState(corrupt, room), shared.threads().clock(),
                        shared.metrics().store()::committed),
                shared.platform().sizes().keyCacheBytes()));
        try {
            StoredMember.refuseIfRemoved(state, identity.memberId());
        } catch (StartException removed) {
            ScriptMessages.removed(identity.memberId());
            throw removed;
        }
        EmptyState.begin(state, home.disk(), config.walDir(),
                new WalIdentity(identity.clusterId(), identity.memberId()),
                rebuild.isStateReplaced());
        return state;
    }

    private boolean isEmpty() throws IOException {
        try (ReadView view = store.view()) {
            return Applier.applied(view).index() == 0
                    && WalFormat.oldest(home.disk(), config.walDir(),
                            new WalIdentity(identity.clusterId(), identity.memberId())).isEmpty();
        }
    }

    private RaftHost openLog() throws StartException, IOException {
        RaftHostBuilder builder = RaftHost
                .builder(identity.clusterId(), identity.memberId(),
                        config.dataDir().resolve("member"))
                .walDirectory(config.walDir()).loops(shared.threads())
                .metrics(shared.metrics().raft()).logDiskBytesMax(shared.options().walBytesMax())
                .tracing(true).version(tuning.stateVersion());
        GroupInternals.tieStateDirectories(builder,
                StoredMember.host(home.disk(), config, identity).stateDirectories());
        return shared.teardown()
                .ownHost(repair.open(tuning.host(home.equip(builder, shared.member()))));
    }

    /** Passes the member list in the state on to the network. Any thread; the lock keeps the lists in order. */
    synchronized void followMembers() {
        try (ReadView view = store.view()) {
            home.followMembers(StateRepair.storedPeerUrls(view), Applier.applied(view).index());
        }
    }

    /** Starts the Raft group, which applies the log to {@code machine}. */
    RaftNode<ApplyResult> startGroup(TimedMachine<ApplyResult> machine)
            throws StartException, IOException {
        RaftNode<ApplyResult> node = host
                .start(tuning.group(
                        GroupSettings.of(config, peerUrls, identity.peerUrls(), rebuild.step()))
                        .build(),
                        tuning.machine(machine));
        if (tuning.isOnlyGroup()) {
            GroupInternals.of(node).makeRemovalsFinal(); // ClusterChanges adds no removed ID.
        }
        room.attach(node);
        return node;
    }

    /**
     * Whether the member may give up its state and its log: it got both in this start, and reaches a majority without itself. Otherwise,
     * a majority that restarts with small heaps would give up the cluster's data. Any thread.
     */
    boolean mayStartOver() {
        if (!beganEmpty || shared.ending().ready().isDone()) {
            return false;
        }
        Set<Long> members = repair.peerUrls().keySet();
        long reached = members.stream()
                .filter(id -> id != identity.memberId() && Reach.reaches(host, id)).count();
        return 2 * reached > members.size();
    }

    /** Whether the state is rebuilt, and its hash has not matched the other members' yet. Any thread. */
    boolean isUnproven() {
        return rebuild.step() == Quarantine.Step.UNPROVEN;
    }

    DataDirectory.Identity identity() {
        return identity;
    }

    /** The current origin, which the member may have learned since its start. Any thread. */
    Origin origin() {
        return home.identity().origin();
    }

    MemberHome home() {
        return home;
    }

    StateRepair repair() {
        return repair;
    }

    MvccStore store() {
        return store;
    }

    RaftHost host() {
        return host;
    }
}
