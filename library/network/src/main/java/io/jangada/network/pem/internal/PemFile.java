// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.pem.internal;

import static io.jangada.network.pem.internal.PemBlock.BEGIN;
import static io.jangada.network.pem.internal.PemBlock.DASHES;
import static io.jangada.network.pem.internal.PemBlock.END;

import io.jangada.network.files.internal.Denial;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A file with keys or certificates, in memory. Immutable. */
public final class PemFile {
    private static final int BYTES_MAX = 1 << 20;
    /** A byte order mark of UTF-8 before a block, or a block right behind another one. Both come from files that were joined. */
    private static final Pattern JOINT = Pattern
            .compile("(?m)(?:^|(?<=" + DASHES + "))(?:\\xEF\\xBB\\xBF)?(?=" + BEGIN + ")");

    private final byte[] bytes;

    private PemFile(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Reads {@code file}. Blocks.
     *
     * @throws IOException with the problem, to which the caller adds the file's name
     */
    public static PemFile read(Path file) throws IOException {
        long fileBytes;
        try {
            fileBytes = Files.size(file);
            if (fileBytes <= BYTES_MAX) {
                return new PemFile(Files.readAllBytes(file));
            }
        } catch (NoSuchFileException e) {
            throw new IOException("no such file", e);
        } catch (AccessDeniedException e) {
            throw new IOException(Denial.reason(file, List.of()), e);
        } catch (IOException e) {
            throw new IOException("cannot be read: " + e.getMessage(), e);
        }
        throw new IOException("the file has " + fileBytes
                + " bytes, which is too large; the limit is " + BYTES_MAX);
    }

    /** Whether the file has the start of a block. If not, it may be DER. */
    public boolean isPem() {
        return text().contains(BEGIN);
    }

    /** The unchanged bytes of the file. */
    public InputStream stream() {
        return new ByteArrayInputStream(bytes);
    }

    /** The blocks of this file, in their order. Text between them is ignored. */
    public List<PemBlock> blocks() {
        List<PemBlock> blocks = new ArrayList<>();
        var lines = JOINT.matcher(text()).replaceAll("\n").lines().map(String::strip).iterator();
        while (lines.hasNext()) {
            String first = lines.next();
            if (!first.startsWith(BEGIN) || !first.endsWith(DASHES)) {
                continue;
            }
            String type = first.substring(BEGIN.length(), first.length() - DASHES.length()).strip();
            List<String> inside = new ArrayList<>();
            boolean isEnded = false;
            while (!isEnded && lines.hasNext()) {
                String line = lines.next();
                isEnded = line.startsWith(END + type + DASHES);
                if (!isEnded) {
                    inside.add(line);
                }
            }
            blocks.add(new PemBlock(type, inside, isEnded));
        }
        return blocks;
    }

    /**
     * The number of blocks that a person would see in this file, if their labels end with a match of {@code label}. It includes those that
     * {@link #blocks} misses, because a boundary is damaged or the text is UTF-16. Lines that begin with {@code #} do not count.
     */
    public long apparentCount(String label) {
        String text = text().replace("\0", "").replaceAll("(?m)^[ \\t]*#.*", "");
        return Stream.of("BEGIN", "END")
                .mapToLong(word -> Pattern
                        .compile(word + " (?:[A-Z0-9]+ )?(?:" + label + ")(?! REQUEST)")
                        .matcher(text)
                        .results().count())
                .max().orElseThrow();
    }

    private String text() {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
