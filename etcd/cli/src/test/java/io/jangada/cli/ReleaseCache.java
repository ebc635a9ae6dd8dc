// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The distributions of earlier commits, each built once from the git history. A distribution appears in the cache by one rename, so a build
 * that fails or is killed leaves no part of one. Several processes may share the cache, each with one thread.
 */
final class ReleaseCache {
    /** Where the script {@code jangada} of a checkout builds its distribution, below the folder of the server's modules. */
    private static final String DISTRIBUTION = "cli/target/quick/dist";
    /** Ends a build that hangs. The first build on a machine also downloads the libraries. */
    private static final Duration COMMAND_TIME_MAX = Duration.ofMinutes(20);

    private final Path clone;
    private final Path folder;

    /** A cache in {@code folder} for the commits of {@code clone}. */
    ReleaseCache(Path clone, Path folder) {
        this.clone = clone;
        this.folder = folder.toAbsolutePath();
    }

    /**
     * The folder with {@code bin} and {@code lib} of {@code commit}. If another process is building it, waits for that build.
     *
     * @throws IOException if the clone lacks the commit, or the build fails
     */
    Path distribution(String commit) throws IOException, InterruptedException {
        Path distribution = folder.resolve(commit);
        if (Files.isDirectory(distribution)) {
            return distribution;
        }
        Files.createDirectories(folder);
        try (var lock = FileChannel.open(folder.resolve(commit + ".lock"), CREATE, WRITE)) {
            lock.lock();
            if (!Files.isDirectory(distribution)) {
                build(commit, distribution);
            }
        }
        return distribution;
    }

    private void build(String commit, Path distribution) throws IOException, InterruptedException {
        Path work = folder.resolve(commit + ".building");
        Folders.delete(work); // A build that failed has left it.
        Path sources = Files.createDirectories(work.resolve("sources"));
        Path log = work.resolve("output");
        String archive = work.resolve("sources.tar").toString();
        if (!succeeds(clone, log, "git", "archive", "--output", archive, commit)) {
            throw new IOException("the tests build release " + commit
                    + " from the git history, but "
                    + clone + " lacks that commit. In a shallow clone, run: git fetch --unshallow\n"
                    + Files.readString(log));
        }
        System.out.println("building release " + commit + " into " + folder);
        // The commit's own script knows how to build it, and records class data for fast starts.
        if (!succeeds(sources, log, "tar", "-xf", archive)
                || !succeeds(sources, log, sources.resolve("jangada").toString(), "version")) {
            throw new IOException("the build of release " + commit + " failed in " + sources
                    + ":\n" + Files.readString(log));
        }
        // The first two releases have all modules at the top.
        Path modules = Files.isDirectory(sources.resolve("etcd"))
                ? sources.resolve("etcd")
                : sources;
        Files.move(modules.resolve(DISTRIBUTION), distribution, StandardCopyOption.ATOMIC_MOVE);
        Folders.delete(work);
    }

    private static boolean succeeds(Path directory, Path log, String... command)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile())
                .redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("JANGADA_JAVA_OPTS", MemberProcess.JAVA_OPTIONS);
        // Neither Maven's second JIT compiler nor a long training pays for itself here.
        builder.environment().merge("MAVEN_OPTS", MemberProcess.JAVA_OPTIONS,
                (own, brief) -> own + " " + brief);
        builder.environment().put("JANGADA_PUTS", "100");
        Process process = builder.start();
        try {
            if (!process.waitFor(COMMAND_TIME_MAX.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException(List.of(command) + " did not end in "
                        + COMMAND_TIME_MAX.toMinutes() + " minutes; its output is in " + log);
            }
            return process.exitValue() == 0;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
