// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.volumes;

import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A part of a host's data that an operator can mount, lose or copy by itself. All methods need machines that are down. */
enum Volume {
    /** The directory of the WAL. */
    LOG,
    /** The host's directory, with its snapshots and saves. */
    HOST,
    /** The application's own storage. */
    DATABASE;

    void clear(Machine machine) throws IOException {
        if (this == DATABASE) {
            machine.databases.clear();
            machine.workingCopies.clear();
        }
        for (Path file : files(machine.disk())) {
            machine.disk().vanish(file);
        }
        machine.lostData();
    }

    /** Copies this volume as {@code cp -r} does: files with other names stay. */
    void copy(Machine from, Machine to) throws IOException {
        if (this == DATABASE) {
            to.databases.putAll(from.databases);
            to.workingCopies.putAll(from.workingCopies);
        }
        for (Path file : files(from.disk())) {
            to.disk().putBack(file, from.disk());
        }
        to.lostData();
    }

    List<Path> files(MemoryDisk disk) throws IOException {
        return switch (this) {
            case LOG -> below(MemberFiles.LOG, disk);
            case HOST -> below(MemberFiles.DIRECTORY, disk).stream()
                    .filter(file -> !file.startsWith(MemberFiles.LOG)).toList();
            case DATABASE -> List.of();
        };
    }

    private static List<Path> below(Path directory, MemoryDisk disk) throws IOException {
        List<Path> files = new ArrayList<>();
        disk.list(directory).forEach(name -> files.add(directory.resolve(name)));
        for (String name : disk.listDirectories(directory)) {
            files.addAll(below(directory.resolve(name), disk));
        }
        return files;
    }
}
