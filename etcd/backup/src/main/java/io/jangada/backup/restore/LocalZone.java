// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The local time zone as {@code date} sees it. Immutable.
 *
 * <p>In TZ, an offset counts westward: {@code GMT+3} is three hours behind UTC, and is printed as "GMT" (POSIX, Base Definitions 8.3). The
 * JDK reads the opposite sign, and ignores any daylight saving rule that follows.
 *
 * @param name the abbreviation that TZ defines; empty for a zone of the tz database
 * @param isExact false if TZ may have rules that {@code id} lacks
 */
public record LocalZone(ZoneId id, String name, boolean isExact) {

    private static final Pattern POSIX = Pattern.compile(
            ":?([A-Za-z]{3,}|<[-+\\w]{3,}>)([-+]?)(\\d{1,4})(?::(\\d\\d?))?(?::(\\d\\d?))?(.*)");

    static LocalZone of(ZoneId id) {
        return new LocalZone(id, "", true);
    }

    /** The zone for the variable {@code tz}, which the JDK has read as {@code ofJdk}. */
    static LocalZone of(String tz, ZoneId ofJdk) {
        String region = tz.isEmpty() ? "UTC" : region(tz.replaceFirst("^:", ""));
        if (ZoneId.getAvailableZoneIds().contains(region)) {
            return of(ZoneId.of(region));
        }
        Matcher parts = POSIX.matcher(tz);
        if (!parts.matches()) {
            return new LocalZone(ofJdk, "", false);
        }
        int seconds = 3_600 * number(parts, 3) + 60 * number(parts, 4) + number(parts, 5);
        if (!parts.group(6).isEmpty() || seconds > ZoneOffset.MAX.getTotalSeconds()) {
            return new LocalZone(ofJdk, parts.group(1), false);
        }
        return new LocalZone(
                ZoneOffset.ofTotalSeconds(parts.group(2).equals("-") ? seconds : -seconds),
                parts.group(1), true);
    }

    /* TZ can name a file, such as /etc/localtime, which usually links into the tz database. */
    private static String region(String name) {
        try {
            String target = name.startsWith("/") ? Path.of(name).toRealPath().toString() : name;
            return target.replaceFirst("^(.*/zoneinfo/)?(posix/)?", "");
        } catch (IOException _) {
            return name;
        }
    }

    private static int number(Matcher parts, int group) {
        return Integer.parseInt(Objects.requireNonNullElse(parts.group(group), "0"));
    }

    /** The offset that {@code date} means by {@code abbreviation} at this time; empty if that is uncertain. Many zones share "CST". */
    Optional<ZoneOffset> offsetOf(String abbreviation, LocalDateTime time) {
        if (abbreviation.equalsIgnoreCase(name)) {
            // "date -u" prints UTC too.
            return Optional.of(id.getRules().getOffset(time))
                    .filter(offset -> isExact
                            && (!name.equalsIgnoreCase("UTC") || offset.equals(ZoneOffset.UTC)));
        }
        if (abbreviation.matches("(?i)utc|gmt")) {
            return Optional.of(ZoneOffset.UTC);
        }
        List<ZoneOffset> found = id.getRules().getValidOffsets(time).stream()
                .filter(offset -> abbreviation
                        .equalsIgnoreCase(TimeZone.getTimeZone(id).getDisplayName(
                                id.getRules().isDaylightSavings(time.toInstant(offset)),
                                TimeZone.SHORT, Locale.US)))
                .toList();
        return isExact && found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }
}
