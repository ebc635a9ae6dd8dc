// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Mounts file systems of a fixed size in memory for the members' data, so that faults can fill them up. Needs the permission to mount. Used
 * by one thread at a time.
 */
final class Disks implements AutoCloseable {
    private static final String SIZE = "512m";
    private static final String FILLER = "filler";
    private static final int PIECE_BYTES = 1 << 16;

    private final List<Path> mounted = new ArrayList<>();

    /** Mounts one file system over each folder. If this machine does not permit that, it leaves nothing mounted and returns false. */
    boolean mount(List<Path> folders) throws IOException, InterruptedException {
        for (Path folder : folders) {
            Files.createDirectories(folder);
            if (!run("mount", "-t", "tmpfs", "-o", "size=" + SIZE, "jangada-torture",
                    folder.toString())) {
                close();
                return false;
            }
            mounted.add(folder);
        }
        return true;
    }

    /** Fills {@code folder} until no space is left. */
    static void fill(Path folder) throws IOException {
        byte[] piece = new byte[PIECE_BYTES];
        try (OutputStream out = Files.newOutputStream(folder.resolve(FILLER))) {
            while (folder.toFile().getUsableSpace() > 0) {
                out.write(piece);
            }
        } catch (IOException full) {
            if (folder.toFile().getUsableSpace() > PIECE_BYTES) {
                throw full;
            }
        }
    }

    /** Frees the space that {@link #fill} took. */
    static void free(Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve(FILLER));
    }

    /** Unmounts all file systems, which deletes their contents. The members must have ended. */
    @Override
    public void close() throws IOException {
        try {
            for (Path folder : mounted) {
                run("umount", "-l", folder.toString());
            }
            mounted.clear();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while unmounting a member's tmpfs", stopped);
        }
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() == 0;
        } catch (IOException _) {
            return false; // The program is not installed.
        }
    }
}
