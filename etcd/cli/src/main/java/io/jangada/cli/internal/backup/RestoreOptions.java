// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.cli.print.StandardError;
import io.jangada.server.Restoration;
import io.jangada.server.StartException;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.backup.SnapshotStatus;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.server.internal.restore.SnapshotRestore;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The member that a restore creates, with the flags of etcd's restore. */
public final class RestoreOptions {
    private static final long PROGRESS_SECONDS = 5;

    @Option(names = "--name", defaultValue = "default", description = "Member name (default: ${DEFAULT-VALUE}).")
    private String name = "";

    @Option(names = "--data-dir", defaultValue = "", description = "Data directory to create (default: NAME.etcd).")
    private String dataDir = "";

    @Option(names = "--wal-dir", defaultValue = "", description = "Separate WAL directory.")
    private String walDir = "";

    @Option(names = "--initial-cluster", defaultValue = "", description = "The new cluster's members, as NAME=URL,… (default: only this member).")
    private String initialCluster = "";

    @Option(names = "--initial-cluster-token", defaultValue = "etcd-cluster", description = "Token for the new cluster, which distinguishes it from other clusters with the same addresses (default: ${DEFAULT-VALUE}).")
    private String initialClusterToken = "";

    @Option(names = "--initial-advertise-peer-urls", defaultValue = "http://localhost:2380", description = "Peer URLs to advertise (default: ${DEFAULT-VALUE}).")
    private String initialAdvertisePeerUrls = "";

    @Option(names = "--bump-revision", paramLabel = "N", defaultValue = "0", description = "Raise the restored revision by N, so that it does not go backwards for clients that saw later writes. \"backup restore\" adds N to its own bump. Requires --mark-compacted (default: ${DEFAULT-VALUE}).")
    private long bumpRevision;

    @Option(names = "--mark-compacted", description = "Mark all earlier revisions as compacted, which cancels watches on them. Requires --bump-revision.")
    private boolean markCompacted;

    private long addedBump;

    /** Raises the revision by this much more than the flags say, and marks it compacted. */
    public void addBump(long revisions) {
        addedBump = revisions;
    }

    /** Refuses wrong flags and a used data directory, before a long download. */
    void check() throws ConfigException, StartException, IOException {
        SnapshotRestore.check(config(), bump());
    }

    boolean hasPeers() {
        return initialCluster.contains(",");
    }

    /**
     * Creates the data directory from {@code file}, and reports that.
     *
     * @param origin names the file in the report
     */
    public void restore(Path file, boolean skipHashCheck, String origin)
            throws ConfigException, StartException, IOException {
        RevisionBump bump = bump();
        SnapshotStatus status;
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            Future<?> progress = timer.scheduleWithFixedDelay(
                    () -> StandardError.say("restoring: " + target() + " has "
                            + GoText.size(bytes(target().toFile()))),
                    PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
            status = Restoration.restore(config(), file, skipHashCheck, bump);
            progress.cancel(false);
        }
        System.out.println("restored " + origin + " to " + target() + ": revision "
                + status.revision() + ", " + status.rows() + " rows");
        if (addedBump != 0) {
            StandardError.say("bumped the revision by " + bump.revisions()
                    + " and compacted the history, so that clients reload their data");
        }
        String members = initialCluster.isEmpty()
                ? name + "=" + initialAdvertisePeerUrls
                : initialCluster;
        for (String member : members.split(",", -1)) {
            StandardError.say("added member " + member); // Scripts wait for this line of etcdutl's.
        }
        warnIfClosed(file);
    }

    private static void warnIfClosed(Path file) throws IOException {
        try (FileChannel snapshot = FileChannel.open(file)) {
            if (new SnapshotContent(snapshot, snapshot.size()).isClosedByAMove()) {
                StandardError.say(
                        "Warning: the restored cluster may refuse writes, because the snapshot was taken during a"
                                + " migration between two clusters.\n"
                                + "Keep clients away from the restored cluster: the other cluster may be accepting writes.\n"
                                + "If the other cluster is permanently lost, start the restored members. Then enable writes with:\n"
                                + "  jangada migrate switch --without-source --endpoints LOST --dest-endpoints RESTORED\n"
                                + "LOST and RESTORED stand for the endpoints of the two clusters.");
            }
        }
    }

    /* Files come and go meanwhile, which java.io tolerates. */
    private static long bytes(File file) {
        File[] content = file.listFiles();
        return content == null
                ? file.length()
                : Stream.of(content).mapToLong(RestoreOptions::bytes).sum();
    }

    private Path target() {
        return Path.of(dataDir.isEmpty() ? name + ".etcd" : dataDir);
    }

    private ServerConfig config() throws ConfigException {
        ServerConfig.Builder builder = ServerConfig.builder(name, target())
                .initialAdvertisePeerUrls(initialAdvertisePeerUrls)
                .initialClusterToken(initialClusterToken);
        if (!walDir.isEmpty()) {
            builder.walDir(Path.of(walDir));
        }
        if (!initialCluster.isEmpty()) {
            builder.initialCluster(initialCluster);
        }
        return builder.buildForRestore();
    }

    /* The two flags belong together. With --bump-revision alone, an old watch would continue and silently miss changes; with
     * --mark-compacted alone, all watches would end without need. */
    private RevisionBump bump() {
        if (markCompacted != (bumpRevision != 0)) {
            throw CommandFailure.badArguments(
                    "--mark-compacted is required if --bump-revision > 0, and disallowed otherwise");
        }
        try {
            RevisionBump given = new RevisionBump(bumpRevision, markCompacted);
            return addedBump == 0 ? given : new RevisionBump(given.revisions() + addedBump, true);
        } catch (IllegalArgumentException refused) {
            throw CommandFailure.badArguments("--bump-revision: " + refused.getMessage());
        }
    }
}
