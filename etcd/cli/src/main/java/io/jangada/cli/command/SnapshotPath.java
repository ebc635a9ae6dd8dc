// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.toolclient.output.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The single argument of the snapshot commands: the file. */
final class SnapshotPath {
    @Parameters(paramLabel = "FILE", arity = "0..*", description = "Snapshot file.")
    private List<Path> paths = List.of();

    /**
     * The file.
     *
     * @param command the command's name, for the error message
     * @throws CommandFailure unless there is exactly one argument
     */
    Path required(String command) {
        if (paths.size() != 1) {
            throw CommandFailure
                    .badArguments("snapshot " + command + " requires exactly one argument");
        }
        return paths.getFirst();
    }

    /**
     * The file, for a command that reads it.
     *
     * @throws CommandFailure as {@link #required} and {@link #checkIsNoDirectory} do
     */
    Path toRead(String command) {
        Path file = required(command);
        checkIsNoDirectory(file);
        return file;
    }

    /**
     * Refuses a data directory or a part of one, and says how to get a snapshot of it. Scripts for etcd name {@code member/snap/db}, which
     * Jangada does not have.
     */
    static void checkIsNoDirectory(Path path) {
        if (Files.exists(path) && !Files.isDirectory(path)) {
            return;
        }
        Path absolute = path.toAbsolutePath().normalize();
        for (Path dataDir = absolute; dataDir != null; dataDir = dataDir.getParent()) {
            Path member = dataDir.resolve("member");
            if (!absolute.equals(dataDir) && !absolute.startsWith(member)) {
                continue;
            }
            Path ofEtcd = member.resolve("snap").resolve("db");
            if (Files.isRegularFile(ofEtcd)) {
                throw CommandFailure.error(path
                        + " is not a snapshot file. The database of this etcd"
                        + " member is " + ofEtcd
                        + "; to restore that file, add --skip-hash-check. That file may be missing the latest"
                        + " writes, which are only in etcd's WAL, so keep etcd's data directory");
            }
            if (Files.isDirectory(member.resolve("db"))) {
                throw CommandFailure.error(path
                        + " is not a snapshot file. To create one from this data"
                        + " directory, stop the member and run: jangada snapshot save --data-dir "
                        + dataDir + " FILE");
            }
        }
        if (Files.isDirectory(path)) {
            throw CommandFailure.error(path + " is a directory, not a snapshot file");
        }
    }
}
