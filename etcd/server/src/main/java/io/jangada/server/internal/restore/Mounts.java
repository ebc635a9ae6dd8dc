// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import io.jangada.server.internal.datadir.DirectoryMove;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Recognizes mount points. Stateless; blocks. */
final class Mounts {
    private static final Path TABLE = Path.of("/proc/self/mountinfo");
    private static final int MOUNT_POINT_FIELD = 4;
    /** The table has white space and backslashes in octal (proc_pid_mountinfo(5)). */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(040|011|012|134)");

    private Mounts() {}

    /** Whether {@code path}, which exists and is no link, is a mount point. Only Linux shows a bind mount within one file system. */
    static boolean isMountPoint(Path path) throws IOException {
        // On an overlay, a plain file may have another device than its directory.
        boolean hasOwnDevice = DirectoryMove.attributes(path).isDirectory()
                && path.getFileSystem().supportedFileAttributeViews().contains("unix")
                && !Files.getAttribute(path, "unix:dev", LinkOption.NOFOLLOW_LINKS)
                        .equals(Files.getAttribute(path.resolveSibling(""), "unix:dev"));
        return hasOwnDevice || listed().contains(path.toRealPath().toString());
    }

    private static List<String> listed() throws IOException {
        if (!Files.isReadable(TABLE)) {
            return List.of();
        }
        return new String(Files.readAllBytes(TABLE), StandardCharsets.UTF_8).lines()
                .map(line -> line.split(" ", -1))
                .filter(fields -> fields.length > MOUNT_POINT_FIELD)
                .map(fields -> ESCAPE.matcher(fields[MOUNT_POINT_FIELD])
                        .replaceAll(octal -> "\\" + (char) Integer.parseInt(octal.group(1), 8)))
                .toList();
    }
}
