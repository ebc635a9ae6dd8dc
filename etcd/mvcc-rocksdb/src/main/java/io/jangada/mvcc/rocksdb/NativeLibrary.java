// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads RocksDB's native library from a permanent folder, so that it need not be unpacked at every
 * start.
 *
 * <p>RocksDB itself would copy tens of megabytes at each start, and leave them in the temporary
 * folder if the process is killed. This class uses its own folder there. The folder's name contains
 * the user and the library's size, and only this user may access it; otherwise it is not used. Each
 * start checks the library's checksum, because after a crash of the machine the file may have the
 * right size and only half of its content. None of this is needed if a folder of
 * {@code java.library.path} has the library, as in the distribution.
 */
final class NativeLibrary {
    private static final Logger LOGGER = System.getLogger(NativeLibrary.class.getName());
    private static final String PACKED = Environment.getJniLibraryFileName("rocksdb");
    /** RocksDB packs its library under one name, but searches a given folder for another. */
    private static final String FILE = Environment.getJniLibraryFileName("rocksdbjni");
    private static final Path PROCESS = Path.of("/proc/self");
    private static final int PART_BYTES = 256 << 10;
    private static final Set<PosixFilePermission> OURS_ALONE = PosixFilePermissions
            .fromString("rwx------");

    private NativeLibrary() {}

    /**
     * Loads the library, once for each process. Thread-safe.
     *
     * @throws UnsatisfiedLinkError at every call, if the library cannot be loaded
     */
    static void load() {
        if (Loaded.FAILURE.isPresent()) {
            throw explained(Loaded.FAILURE.get());
        }
    }

    /** Loads the library in its static initializer, which the JVM runs only once. */
    private static final class Loaded {
        static final Optional<UnsatisfiedLinkError> FAILURE = attempt();

        private static Optional<UnsatisfiedLinkError> attempt() {
            try {
                loadNow();
                return Optional.empty();
            } catch (UnsatisfiedLinkError failed) {
                return Optional.of(failed);
            }
        }
    }

    /* On a noexec mount, the system only says "failed to map segment from shared object". */
    private static UnsatisfiedLinkError explained(UnsatisfiedLinkError failed) {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        if (!isNoexec(temporary)) {
            return failed;
        }
        var explained = new UnsatisfiedLinkError("cannot load RocksDB's native library, because the"
                + " temporary directory " + temporary + " is mounted noexec: start the JVM with"
                + " -Djava.io.tmpdir=DIR, where DIR is a directory on a mount without noexec");
        explained.addSuppressed(failed);
        return explained;
    }

    /** Whether the system refuses to execute a file in {@code directory} although its permissions allow that. False if that is unknown. */
    static boolean isNoexec(Path directory) {
        try {
            Path probe = Files.createTempFile(directory, "jangada-", ".probe");
            try {
                return probe.toFile().setExecutable(true) && !Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException _) {
            return false;
        }
    }

    private static void loadNow() {
        Optional<URL> packed = packed();
        if (packed.isPresent() && !isInstalled(System.getProperty("java.library.path", ""))) {
            try {
                Path folder = unpacked(packed.get(), FILE,
                        Path.of(System.getProperty("java.io.tmpdir")));
                RocksDB.loadLibrary(List.of(folder.toString()));
                return;
            } catch (IOException | UnsupportedOperationException | UnsatisfiedLinkError cause) {
                LOGGER.log(Level.WARNING, "cannot reuse the unpacked RocksDB library, unpacking "
                        + "it again: " + cause);
            }
        }
        RocksDB.loadLibrary();
    }

    /** Whether one of these folders has the library. RocksDB then loads it from there. */
    static boolean isInstalled(String libraryPath) {
        for (String folder : libraryPath.split(File.pathSeparator, -1)) {
            if (!folder.isEmpty() && new File(folder, PACKED).isFile()) {
                return true;
            }
        }
        return false;
    }

    /** The packed library for this platform; empty if there is none. */
    static Optional<URL> packed() {
        return Optional.ofNullable(RocksDB.class.getClassLoader().getResource(PACKED));
    }

    /**
     * The folder under {@code parent} with the library {@code file}. Unpacks the library if
     * necessary.
     */
    static Path unpacked(URL packed, String file, Path parent) throws IOException {
        URLConnection source = packed.openConnection();
        long bytes = source.getContentLengthLong();
        if (!(source instanceof JarURLConnection)) {
            source.getInputStream().close(); // The connection to a plain file has opened it.
        }
        Path folder = parent.resolve(
                "jangada-" + System.getProperty("user.name") + "-rocksdbjni-" + bytes);
        if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            make(folder);
        }
        requireOurs(folder);
        Path library = folder.resolve(file);
        if (!Files.exists(library) || Files.size(library) != bytes
                || checksum(Files.newInputStream(library)) != checksum(source)) {
            // The file is replaced atomically, because other processes may be starting, or have the
            // old one open.
            Path fresh = Files.createTempFile(folder, file, ".new");
            try (InputStream in = packed.openStream()) {
                Files.copy(in, fresh, StandardCopyOption.REPLACE_EXISTING);
                Files.move(fresh, library, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(fresh);
            }
        }
        return folder;
    }

    /*
     * The checksum of the packed library. A jar stores it for each entry, so the library need not
     * be unpacked.
     */
    private static long checksum(URLConnection source) throws IOException {
        return source instanceof JarURLConnection jar && jar.getJarEntry().getCrc() >= 0
                ? jar.getJarEntry().getCrc()
                : checksum(source.getURL().openStream());
    }

    private static long checksum(InputStream content) throws IOException {
        CRC32 checksum = new CRC32();
        byte[] part = new byte[PART_BYTES];
        try (content) {
            for (int count = content.read(part); count >= 0; count = content.read(part)) {
                checksum.update(part, 0, count);
            }
        }
        return checksum.getValue();
    }

    private static void make(Path folder) throws IOException {
        FileAttribute<?>[] attributes = hasPermissions(folder)
                ? new FileAttribute<?>[]{PosixFilePermissions.asFileAttribute(OURS_ALONE)}
                : new FileAttribute<?>[0];
        try {
            Files.createDirectory(folder, attributes);
        } catch (FileAlreadyExistsException _) {
            // Another process has created the folder; the next check tells whose it is.
        }
    }

    /*
     * Whether the file system has POSIX permissions. On Windows, which has none, each user has a
     * separate temporary folder.
     */
    private static boolean hasPermissions(Path folder) {
        return folder.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /**
     * Throws unless only this user can write to the folder. Other users could otherwise make this
     * process run their code.
     */
    private static void requireOurs(Path folder) throws IOException {
        boolean isOurs = Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
                && us(folder).equals(Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS))
                && (!hasPermissions(folder) || Files
                        .getPosixFilePermissions(folder, LinkOption.NOFOLLOW_LINKS)
                        .equals(OURS_ALONE));
        if (!isOurs) {
            throw new IOException(
                    "the location of the RocksDB library, " + folder + ", must be a directory that"
                            + " only this user can access");
        }
    }

    /** The user who owns new files of this process. */
    private static UserPrincipal us(Path folder) throws IOException {
        Path probe;
        try {
            probe = Files.createTempFile(folder, "owner", ".new");
        } catch (IOException _) {
            // The disk may have no room for a file. On Linux, the owner of /proc/self is the same
            // user.
            return Files.getOwner(PROCESS);
        }
        try {
            return Files.getOwner(probe);
        } finally {
            Files.deleteIfExists(probe);
        }
    }
}
