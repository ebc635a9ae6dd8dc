// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import io.jangada.api.internal.BackupHeader;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The name of a file of a chain. A snapshot and its manifest have the number of the segment that they follow. */
public record FileName(long chain, long number, Kind kind) {

    private static final Pattern FOLDER = Pattern.compile("chain-(\\d{6}|[1-9]\\d{6,17})");
    private static final Pattern FILE = Pattern.compile("(\\d{12})(\\..+)");

    /** In the order of deletion: a crash then leaves no manifest without its files. */
    public enum Kind {
        MANIFEST(".manifest.gz"), SNAPSHOT(".snapshot.db.gz"), SEGMENT(".segment.gz");

        private final String suffix;

        Kind(String suffix) {
            this.suffix = suffix;
        }
    }

    /** The file of this kind at the place of {@code header}. */
    public static FileName of(BackupHeader header, Kind kind) {
        return new FileName(header.getChain(), header.getNumber(), kind);
    }

    /** Empty for somebody else's file. */
    static Optional<FileName> parse(long chain, String file) {
        Matcher parts = FILE.matcher(file);
        return Stream.of(Kind.values())
                .filter(kind -> parts.matches() && kind.suffix.equals(parts.group(2)))
                .findFirst().map(kind -> new FileName(chain, Long.parseLong(parts.group(1)), kind));
    }

    /** Empty for somebody else's folder. */
    static Optional<Long> chainOf(String folder) {
        return Optional.of(FOLDER.matcher(folder)).filter(Matcher::matches)
                .map(parts -> Long.parseLong(parts.group(1)));
    }

    /** The folder of a chain. */
    public static String folder(long chain) {
        return String.format(Locale.ROOT, "chain-%06d", chain);
    }

    static String prefix(long number) {
        return String.format(Locale.ROOT, "%012d", number);
    }

    @Override
    public String toString() {
        return folder(chain) + "/" + prefix(number) + kind.suffix;
    }
}
