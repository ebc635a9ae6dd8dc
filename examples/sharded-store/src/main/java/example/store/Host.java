// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.client.service.ClientService;
import io.jangada.network.HostPort;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** One process of the store: one RocksDB, one Raft host, and one port for clients. */
final class Host {
    private static final int APPLY_THREADS = 4;

    private Host() {}

    /** Runs until the JVM shuts down. */
    static void run(Member self, Path data, List<HostPort> founders, StoreClient store)
            throws IOException, InterruptedException {
        CountDownLatch stop = new CountDownLatch(1);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stop.countDown();
            store.close(); // Ends the steward's wait for a directory that has stopped.
            closed.join();
        }));
        try (Database database = new Database(data.resolve("rocksdb"))) {
            RaftHost host = RaftHost.builder(StoreClient.CLUSTER, self.id(), data.resolve("raft"))
                    .listen(self.addresses()).applyThreads(APPLY_THREADS).balanceLeaders(true)
                    .open();
            try (ClientService service = ClientService.builder(host, Addresses.forClients(self))
                    .addresses(Addresses::forClients).open()) {
                LocalGroups groups = new LocalGroups(host, service, database);
                if (Directory.FOUNDERS.contains(self.id())) {
                    groups.startDirectory(founders);
                }
                new Steward(host, groups, store).runUntil(stop);
            } finally {
                host.closeAsync().join(); // RocksDB must outlive the last call of a state machine.
            }
        } finally {
            closed.complete(null);
        }
    }
}
