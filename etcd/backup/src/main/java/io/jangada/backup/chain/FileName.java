// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import io.jangada.api.internal.BackupHeader;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The name of a file of a chain. A snapshot and its manifest have the number of the segment that they follow. */
public record FileName(long chain, long number, Kind kind) {

    /** The last three digits of a chain's number count the chains. The digits before them are the time at which the chain began. */
    private static final long COUNT_LIMIT = 1_000;
    private static final DateTimeFormatter BEGINNING = DateTimeFormatter
            .ofPattern("yyMMddHHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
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

    /**
     * The number of the chain that follows chain {@code last}, which is 0 in an empty destination. The time keeps it unique even if the
     * destination was emptied, so that old files can be put back.
     */
    public static long nextChain(long last, Instant now) {
        return Math.max(last + 1,
                Long.parseLong(BEGINNING.format(now)) * COUNT_LIMIT + (last + 1) % COUNT_LIMIT);
    }

    /** The chain's count, which a user may type instead of its number. */
    public static long shortNumber(long chain) {
        return chain % COUNT_LIMIT;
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
