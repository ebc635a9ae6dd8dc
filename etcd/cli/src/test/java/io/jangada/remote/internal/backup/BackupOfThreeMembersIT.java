// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.internal.BackupHeader;
import io.jangada.harness.MemberUrls;
import io.jangada.harness.Polling;
import io.jangada.remote.internal.backup.FaultyDestination.Fault;
import io.jangada.remote.internal.client.EtcdClient;
import io.jangada.remote.internal.reader.Calls;
import io.jangada.remote.internal.reader.Retries;
import io.jangada.remote.internal.reader.Side;
import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import java.nio.file.Path;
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

    @Test
    void rollingRestartKeepsTheChain(@TempDir Path folder) throws Exception {
        List<MemberUrls> all = List.of(MemberUrls.free("a"), MemberUrls.free("b"),
                MemberUrls.free("c"));
        List<String> endpoints = all.stream().map(MemberUrls::endpoint).toList();
        try (EtcdClient client = new EtcdClient(endpoints, 60_000);
                BackupSite site = new BackupSite(folder)) {
            for (MemberUrls member : all) {
                start(member, all, folder);
            }
            Side cluster = new Side("cluster", client, System::nanoTime);
            RunningBackup command = site.start(endpoints, Fault.NONE);
            writeAndAwaitAllRuns(cluster, site, command);
            for (MemberUrls member : all) {
                Objects.requireNonNull(servers.remove(member)).close();
                start(member, all, folder);
                writeAndAwaitAllRuns(cluster, site, command);
            }
            site.stopAll();
            assertThat(site.files.chains()).as("%s", site).hasSize(1);
            assertThat(site.latest().keys()).hasSize(4);
        } finally {
            servers.values().forEach(EtcdServer::close);
        }
    }

    private void start(MemberUrls member, List<MemberUrls> all, Path folder) throws Exception {
        List<String> flags = member.flags(folder.resolve(member.name()), all);
        servers.put(member, EtcdServer
                .start(ServerFlags.config(FlagValues.of(FlagArguments.parse(flags), Map.of()))));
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
