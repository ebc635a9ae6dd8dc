// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A cluster of one real etcd member. */
final class EtcdProcess implements AutoCloseable {
    private final MemberUrls urls;
    private final Path dataDir;
    private final LoggedProcess process;

    private EtcdProcess(Path folder, String directory) throws IOException {
        urls = MemberUrls.free("e1");
        dataDir = Files.createDirectories(folder).resolve(directory);
        process = new LoggedProcess(folder.resolve(directory + ".log"));
    }

    static boolean isInstalled() {
        return Program.hasEtcdctl() && Program.isInstalled("etcd");
    }

    /** Starts an empty member, with {@code options} in addition to names and addresses. */
    static EtcdProcess start(Path folder, String... options) throws IOException {
        return new EtcdProcess(folder, "etcd").serve(options);
    }

    /** Starts a member from the data that etcdutl restores from {@code snapshot}. */
    static EtcdProcess restored(Path snapshot, Path folder) throws IOException {
        var etcd = new EtcdProcess(folder, "etcd-restored");
        var command = new ArrayList<>(
                List.of("etcdctl", "snapshot", "restore", snapshot.toString()));
        command.addAll(etcd.urls.restoreFlags(etcd.dataDir, List.of(etcd.urls)));
        Program.Result restored = Program.run(Map.of("ETCDCTL_API", "3"), command);
        if (restored.exitCode() != 0) {
            throw new IOException(restored.output());
        }
        return etcd.serve();
    }

    private EtcdProcess serve(String... options) throws IOException {
        List<String> flags = urls.flags(dataDir, List.of(urls));
        flags.addAll(List.of(options));
        process.start(List.of("etcd"), flags).awaitReady();
        return this;
    }

    String endpoint() {
        return urls.endpoint();
    }

    /** The database file. It is current while etcd runs and after it has stopped. */
    Path database() {
        return dataDir.resolve("member").resolve("snap").resolve("db");
    }

    /** Stops the member gracefully. After that, {@link #database} contains all its data. */
    void stop() throws InterruptedException {
        // etcd raises the signal again after it has closed its files.
        assertThat(process.stop()).as(process::lastLogged).isIn(0, 128 + 15);
    }

    @Override
    public void close() {
        process.close();
    }
}
