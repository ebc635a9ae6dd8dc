// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.logfiles;

import io.jangada.server.config.LogRotation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;

/**
 * The full log files in the folder of the current one. They are named {@code NAME-TIME.EXTENSION}, with {@code .gz} appended if compressed.
 * TIME is when the file became full, to the millisecond (lumberjack, which etcd uses). Immutable. One thread at a time may call
 * {@link #add}, and one thread, possibly another one, {@link #cleanUp}.
 */
public final class Backups {
    private static final DateTimeFormatter TIME = DateTimeFormatter
            .ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS", Locale.ROOT);
    private static final String GZ = ".gz";

    private final Path active;
    private final LogRotation rotation;
    private final InstantSource clock;
    private final ZoneId zone;
    private final String prefix;
    private final String extension;

    /** One full file. */
    private record Backup(Path file, LocalDateTime time) {
        boolean isCompressed() {
            return file.toString().endsWith(GZ);
        }
    }

    /** The full files of {@code active}, the current log file. */
    public Backups(Path active, LogRotation rotation, InstantSource clock) {
        this.active = active.toAbsolutePath();
        this.rotation = rotation;
        this.clock = clock;
        zone = rotation.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC;
        String name = String.valueOf(active.getFileName());
        int dot = name.lastIndexOf('.');
        extension = dot < 0 ? "" : name.substring(dot);
        prefix = name.substring(0, name.length() - extension.length()) + "-";
    }

    /** An executor for {@link #cleanUp}. One waiting task is enough: it also does the work of later ones, which are discarded. */
    public static Executor newCleaner() {
        return new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1),
                Thread.ofPlatform().daemon().name("log-clean-up").factory(),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Renames the current file, and creates an empty one with the same permissions. */
    public void add() throws IOException {
        Instant now = clock.instant();
        Path target = at(now);
        while (Files.exists(target) || Files.exists(Path.of(target + GZ))) {
            now = now.plusMillis(1);
            target = at(now);
        }
        Files.move(active, target);
        createLike(target, active);
    }

    private Path at(Instant time) {
        return active.resolveSibling(
                prefix + TIME.format(LocalDateTime.ofInstant(time, zone)) + extension);
    }

    private static void createLike(Path model, Path made) throws IOException {
        try {
            // Private at first: a reader that opened the file now would keep its access.
            Files.createFile(made, permissions(made, "rw-------"));
        } catch (FileAlreadyExistsException _) {
            // A process that was killed left the file; it is overwritten.
        }
        PosixFileAttributeView view = Files.getFileAttributeView(made,
                PosixFileAttributeView.class);
        if (view != null) {
            view.setPermissions(Files.readAttributes(model, PosixFileAttributes.class)
                    .permissions());
        }
    }

    /** The attributes that give a new {@code file} the permissions in {@code text}; none without POSIX. */
    static FileAttribute<?>[] permissions(Path file, String text) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[]{
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text))}
                : new FileAttribute<?>[0];
    }

    /** Deletes files beyond the permitted number or age, and compresses the others if required. */
    public void cleanUp() throws IOException {
        Set<LocalDateTime> kept = new HashSet<>();
        for (Backup backup : newestFirst()) {
            kept.add(backup.time());
            boolean isOne = rotation.backupsMax() == 0 || kept.size() <= rotation.backupsMax();
            if (!isOne || isTooOld(backup)) {
                Files.deleteIfExists(backup.file());
            } else if (rotation.compress() && !backup.isCompressed()) {
                compress(backup.file());
            }
        }
    }

    private boolean isTooOld(Backup backup) {
        return rotation.ageDaysMax() > 0 && backup.time().atZone(zone).toInstant()
                .isBefore(clock.instant().minus(Duration.ofDays(rotation.ageDaysMax())));
    }

    private List<Backup> newestFirst() throws IOException {
        List<Backup> all = new ArrayList<>();
        try (DirectoryStream<Path> files = Files
                .newDirectoryStream(active.resolveSibling(""))) {
            for (Path file : files) {
                time(String.valueOf(file.getFileName()))
                        .ifPresent(time -> all.add(new Backup(file, time)));
            }
        }
        all.sort(Comparator.comparing(Backup::time).reversed());
        return all;
    }

    private Optional<LocalDateTime> time(String name) {
        String bare = name.endsWith(GZ) ? name.substring(0, name.length() - GZ.length()) : name;
        if (!bare.startsWith(prefix) || !bare.endsWith(extension)
                || bare.length() < prefix.length() + extension.length()) {
            return Optional.empty();
        }
        try {
            return Optional.of(LocalDateTime.parse(
                    bare.substring(prefix.length(), bare.length() - extension.length()), TIME));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /* Deletes the original only when the compressed file is complete. After an interruption, the file is compressed again. */
    private static void compress(Path file) throws IOException {
        Path compressed = Path.of(file + GZ);
        createLike(file, compressed);
        try (InputStream in = Files.newInputStream(file);
                OutputStream out = new GZIPOutputStream(Files.newOutputStream(compressed))) {
            in.transferTo(out);
        }
        Files.delete(file);
    }
}
