// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.run.FaultyDestination.Fault;
import io.jangada.harness.MemberUrls;
import io.jangada.harness.Polling;
import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.internal.restore.ForcedCluster;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Retries;
import io.jangada.toolclient.reader.Side;
import io.jangada.toolclient.reader.SnapshotSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a cluster of three members in this JVM. */
@Tag("thorough")
@Tag("backups")
class BackupOfThreeMembersIT {
    private final Map<MemberUrls, EtcdServer> servers = new HashMap<>();
    private final List<MemberUrls> all = List.of(MemberUrls.free("a"), MemberUrls.free("b"),
            MemberUrls.free("c"));
    private final List<String> endpoints = all.stream().map(MemberUrls::endpoint).toList();

    BackupOfThreeMembersIT() throws IOException {}

    @Test
    void rollingRestartKeepsTheChain(@TempDir Path folder) throws Exception {
        try (EtcdClient client = new EtcdClient(endpoints, 60_000);
                BackupSite site = new BackupSite(folder)) {
            startAll(folder);
            Side cluster = new Side("cluster", client, System::nanoTime);
            RunningBackup command = site.start(endpoints, Fault.NONE);
            writeAndAwaitAllRuns(cluster, site, command);
            for (MemberUrls member : all) {
                Objects.requireNonNull(servers.remove(member)).close();
                start(member, folder);
                writeAndAwaitAllRuns(cluster, site, command);
            }
            site.stopAll();
            assertThat(site.files.chains()).as("%s", site).hasSize(1);
            assertThat(site.latest().keys()).hasSize(4);
        } finally {
            servers.values().forEach(EtcdServer::close);
        }
    }

    /* The operator takes a and b for lost, and forces a new cluster on c. Later the operator keeps c. */
    @Test
    void eachHalfOfASplitBrainGetsItsOwnChain(@TempDir Path folder) throws Exception {
        MemberUrls c = all.getLast();
        MemberUrls forced = new MemberUrls(c.name(), c.clientUrl(), c.peerUrl(),
                MemberUrls.free("unreachable").peerUrl());
        try (EtcdClient old = new EtcdClient(List.of(all.getFirst().endpoint()), 60_000);
                EtcdClient kept = new EtcdClient(List.of(c.endpoint()), 60_000);
                BackupSite site = new BackupSite(folder)) {
            startAll(folder);
            put(old, site, "before");
            put(kept, site, "before");
            Objects.requireNonNull(servers.remove(c)).close();
            site.schedule(BackupSite.LAG, BackupSite.NEVER);
            site.start(endpoints, Fault.NONE);
            site.settle(put(old, site, "discarded"), site::running);
            ForcedCluster.begin(config(forced, folder));
            start(forced, folder);
            for (int i = 0; i < 5; i++) {
                put(kept, site, "kept");
            }
            site.awaitLine("warning: ignoring " + c.endpoint());
            site.settle(put(old, site, "discarded"), site::running);

            site.stopAll();
            site.start(endpoints.reversed(), Fault.NONE);
            assertThat(site.settle(put(old, site, "discarded"), site::running).getChain())
                    .as("the chain, although the other leader is listed first").isOne();
            site.stopAll();
            all.subList(0, 2).forEach(one -> Objects.requireNonNull(servers.remove(one)).close());
            site.start(endpoints, Fault.NONE);
            long chain = site.settle(put(kept, site, "kept"), site::running).getChain();

            assertThat(site.restore(new Moment.Latest(), 1).state().keys())
                    .containsOnlyKeys("before", "discarded");
            assertThat(site.restore(new Moment.Latest(), chain).state().keys())
                    .containsOnlyKeys("before", "kept");
        } finally {
            servers.values().forEach(EtcdServer::close);
        }
    }

    @Test
    void followerSendsTheSnapshotOfABusyCluster(@TempDir Path folder) throws Exception {
        try (EtcdClient client = new EtcdClient(endpoints, 60_000);
                BackupSite site = new BackupSite(folder)) {
            startAll(folder);
            servers.values().forEach(server -> server.ready().join());
            Side cluster = put(client, site, "first");
            var keys = KVGrpc.newFutureStub(cluster.channel());

            List<StatusResponse> senders = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                long term = cluster.freshStatus().getRaftTerm();
                var _ = keys.put(
                        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("busy")).build());
                StatusResponse sender = SnapshotSource.preferringFollower(cluster).status();
                if (cluster.freshStatus().getRaftTerm() == term) { // During an election, any member may be chosen.
                    senders.add(sender);
                }
            }

            assertThat(senders).isNotEmpty()
                    .noneMatch(sender -> sender.getHeader().getMemberId() == sender.getLeader());
        } finally {
            servers.values().forEach(EtcdServer::close);
        }
    }

    private static Side put(EtcdClient client, BackupSite site, String key) {
        Side side = new Side("cluster", client, System::nanoTime);
        new Retries(site::note).run(Polling.PATIENCE, () -> {
            side.connect();
            KVGrpc.newBlockingStub(side.channel())
                    .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
        });
        return side;
    }

    private void startAll(Path folder) throws Exception {
        for (MemberUrls member : all) {
            start(member, folder);
        }
    }

    private void start(MemberUrls member, Path folder) throws Exception {
        servers.put(member, EtcdServer.start(config(member, folder)));
    }

    private ServerConfig config(MemberUrls member, Path folder)
            throws Exception {
        List<String> flags = member.flags(folder.resolve(member.name()), all);
        return ServerFlags.config(FlagValues.of(FlagArguments.parse(flags), Map.of()));
    }

    private void writeAndAwaitAllRuns(Side cluster, BackupSite site, RunningBackup command) {
        servers.values().forEach(server -> server.ready().join());
        var put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("at " + site.clock.millis())).build();
        long revision = new Retries(site::note).get(Polling.PATIENCE, () -> {
            cluster.connect();
            if (cluster.runs().size() <= servers.size()) {
                throw Calls.notYet("a member does not answer");
            }
            return KVGrpc.newBlockingStub(cluster.channel()).put(put).getHeader().getRevision();
        });
        site.await("a segment with the runs of all members", () -> {
            BackupHeader report = command.status().restorable();
            return report.getRevision() >= revision
                    && report.getRunsList().stream().filter(cluster.runs()::contains)
                            .count() == servers.size();
        });
    }
}
