// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets RocksDB's own system calls fail during a restore, with strace. The import of etcd's data writes its database in the same way. With
 * {@code -Djangada.faults=all}, the first call of each kind to each file fails with each error; otherwise a few of them do.
 */
@Tag("thorough")
@Tag("program")
@Timeout(3_600)
class DatabaseFaultsIT {
    private static final boolean ALL = "all".equals(System.getProperty("jangada.faults"));
    private static final int SAMPLES = 3;
    private static final Path OF_ETCD = Path.of("../server/src/test/resources/etcd/restored.zip");
    private static final String CALLS = "write,fallocate,ftruncate,fsync,fdatasync,rename,renameat";
    /** A line of strace about the database's directory, or one of RocksDB's files in it. The marker's name differs in each restore. */
    private static final Pattern TRACED = Pattern
            .compile(
                    "\\d+ +(\\w+)\\([^/]*/[^<>\"]*/member\\.restoring/member/(db(/(?!\\w+\\.marker)[A-Z\\d][^<>\"]*)?)[>\"].*");

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    private record Call(String name, String file) {}

    @Test
    void restoreEndsWithTheWholeStateOrWithNoFiles() throws IOException {
        assumeTrue(Program.isInstalled("strace")
                && Program.run(Map.of(), List.of("strace", "true")).exitCode() == 0,
                "needs strace, and the right to trace");
        try (FileSystem zip = FileSystems.newFileSystem(OF_ETCD)) {
            Files.copy(zip.getPath("member/snap/db"), folder.resolve("snapshot"));
        }
        assertThat(restore(folder.resolve("whole"), "-y", "-e", "trace=" + CALLS).exitCode())
                .isZero();
        List<Call> calls = Files.readAllLines(folder.resolve("trace")).stream().map(TRACED::matcher)
                .filter(Matcher::matches).map(line -> new Call(line.group(1), line.group(2)))
                .distinct().toList();
        assertThat(calls).hasSizeGreaterThan(SAMPLES);

        int step = ALL ? 1 : calls.size() / SAMPLES;
        for (int i = calls.size() - 1; i >= 0; i -= step) {
            for (String error : ALL ? List.of("EIO", "ENOSPC") : List.of("EIO")) {
                fail(folder.resolve(error + "-" + i), calls.get(i), error);
            }
        }
    }

    private void fail(Path data, Call call, String error) throws IOException {
        Program.Result result = restore(data, "-P",
                data.resolve("member.restoring/member").resolve(call.file()).toString(), "-e",
                "trace=" + call.name(), "-e",
                "inject=" + call.name() + ":error=" + error + ":when=1");
        String when = error + " at " + call + ": " + result;
        System.out.println(when);
        assertThat(folder.resolve("trace")).content().as(when).contains("INJECTED");
        if (result.exitCode() == 0) {
            assertThat(state(data)).as(when).isEqualTo(state(folder.resolve("whole")));
        } else {
            assertThat(result.exitCode()).as(when).isEqualTo(1);
            assertThat(data).as(when).isEmptyDirectory();
        }
    }

    private Program.Result restore(Path data, String... options) {
        List<String> command = new ArrayList<>(List.of("strace", "-f", "--seccomp-bpf", "-o",
                folder.resolve("trace").toString()));
        command.addAll(List.of(options));
        command.addAll(List.of(Program.path(), "snapshot", "restore",
                folder.resolve("snapshot").toString(), "--skip-hash-check", "--data-dir",
                data.toString()));
        return Program.run(Map.of(), command);
    }

    private static long state(Path data) {
        try (MvccStore store = MvccStore
                .open(RocksBackend.open(data.resolve("member/db"), RocksLimits.DEFAULT));
                ReadView view = store.view()) {
            assertThat(view.revision()).isEqualTo(8);
            return view.stateHash();
        }
    }
}
