// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.logfiles;

import io.jangada.server.config.LogRotation;
import io.jangada.server.internal.paths.RealPaths;
import io.jangada.server.internal.text.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log file that only its owner, and at most its group, may read. If another program renames or deletes the file, the next line goes to a
 * new one. For one thread at a time.
 */
final class PrivateFile implements LineOutput {
    private static final Logger LOGGER = LoggerFactory.getLogger(PrivateFile.class);
    private static final Set<PosixFilePermission> OF_OTHERS = PosixFilePermissions
            .fromString("------rwx");

    private final Path path;
    private final @Nullable Rotation rotation;
    private OpenFile opened;
    private boolean hasRotationFailed;

    private record Rotation(long bytesMax, Backups backups, Executor cleaner) {}

    private PrivateFile(Path path, @Nullable Rotation rotation) throws IOException {
        this.path = path;
        this.rotation = rotation;
        opened = open(path);
    }

    /** Opens the file for appending, and creates it and its directory if needed. Without {@code settings}, it grows without a limit. */
    static PrivateFile open(Path named, @Nullable LogRotation settings, InstantSource clock)
            throws IOException {
        Path path = RealPaths.of(named); // A rotation must rename the file, and not a link to it.
        if (settings == null) {
            return new PrivateFile(path, null);
        }
        var rotation = new Rotation((long) settings.megabytesMax() << 20,
                new Backups(path, settings, clock), Backups.newCleaner());
        var file = new PrivateFile(path, rotation);
        file.cleanUp(rotation);
        return file;
    }

    private static OpenFile open(Path path) throws IOException {
        if (!Files.exists(path)) {
            createDirectory(path.toAbsolutePath().resolveSibling(""));
            try {
                Files.createFile(path, Backups.permissions(path, "rw-------"));
            } catch (FileAlreadyExistsException _) {
                // Another program has just created it.
            }
        }
        if (Files.isRegularFile(path)) {
            hideFromOthers(path);
        }
        return OpenFile.at(path);
    }

    /* It may be the data directory, which must be private. */
    private static void createDirectory(Path directory) throws IOException {
        try {
            Files.createDirectories(directory, Backups.permissions(directory, "rwx------"));
        } catch (FileAlreadyExistsException inTheWay) {
            throw new IOException(inTheWay.getFile() + " is not a directory", inTheWay);
        }
    }

    private static void hideFromOthers(Path path) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(path,
                PosixFileAttributeView.class);
        if (view != null) {
            Set<PosixFilePermission> permissions = new HashSet<>(
                    view.readAttributes().permissions());
            if (permissions.removeAll(OF_OTHERS)) {
                view.setPermissions(permissions);
            }
        }
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        if (!opened.lines().isWithinLine()) {
            maybeRotate();
            followPath();
        }
        try {
            opened.lines().write(bytes);
        } catch (IOException failed) {
            removeFragment();
            throw failed;
        }
    }

    /* If the rotation fails, the file grows: that is better than to drop lines. */
    private void maybeRotate() throws IOException {
        if (rotation == null || !isAtPath() || !Files.isRegularFile(path)
                || Files.size(path) < rotation.bytesMax) {
            return;
        }
        try {
            rotation.backups.add();
            hasRotationFailed = false;
        } catch (IOException failed) {
            if (!hasRotationFailed) {
                LOGGER.warn("log rotation failed, so the file grows; check that its directory is"
                        + " writable path={} error=\"{}\"", path, FileErrors.message(failed));
            }
            hasRotationFailed = true;
            return;
        }
        close();
        cleanUp(rotation);
    }

    private void cleanUp(Rotation of) {
        of.cleaner.execute(() -> {
            try {
                of.backups.cleanUp();
            } catch (IOException failed) {
                LOGGER.warn("cannot clean up the rotated log files path={} error=\"{}\"", path,
                        FileErrors.message(failed));
            }
        });
    }

    private void followPath() throws IOException {
        if (!opened.file().isOpen() || !isAtPath()) {
            close();
            opened = open(path);
        }
    }

    private boolean isAtPath() {
        try {
            return Objects.equals(opened.key(),
                    Files.readAttributes(path, BasicFileAttributes.class).fileKey());
        } catch (IOException _) {
            return false;
        }
    }

    /* A JSON parser stops at a part of a line. If the part must stay, as in a pipe, it gets a line of its own. */
    private void removeFragment() {
        long fragmentBytes = opened.lines().fragmentBytes();
        try {
            long endBytes = opened.file().size() - fragmentBytes;
            if (fragmentBytes > 0 && endBytes >= 0) {
                opened.file().truncate(endBytes);
                opened.lines().fragmentRemoved();
            }
        } catch (IOException _) {
            // The caller reports the failed write.
        }
    }

    @Override
    public void close() {
        try {
            opened.file().close();
        } catch (IOException failed) {
            LOGGER.warn("cannot close the log file path={} error=\"{}\"", path,
                    FileErrors.message(failed));
        }
    }
}
