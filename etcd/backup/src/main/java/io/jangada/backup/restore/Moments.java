// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import io.jangada.backup.chain.Span;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.GoDuration;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and prints times as people type them, in the {@code localZone}. Immutable.
 *
 * @param systemOffset the offset that {@code date} uses at a time, if known. A local time is refused if the zone disagrees
 */
public record Moments(Clock clock, LocalZone localZone,
        Function<Instant, Optional<ZoneOffset>> systemOffset) {

    private static final DateTimeFormatter EXACT = DateTimeFormatter
            .ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);
    private static final Pattern TIME = Pattern.compile(
            "(?:(\\d{4}-\\d\\d-\\d\\d|today|yesterday)[t ] *)?(\\d\\d?:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?) *(z|utc|[-+]\\d\\d(?::?\\d\\d)?)?");
    /** The output of {@code date} in the C and English locales, and of {@code date -R}: the day, the time, the zone, and perhaps the year. */
    private static final Pattern DATE_OUTPUT = Pattern.compile(
            "([a-z]{3},? \\w+ \\w+(?: \\d{4})? \\d\\d?:\\d\\d:\\d\\d(?: [ap]m)?) ([a-z]{3,6}|[-+]\\d\\d(?:\\d\\d)?)((?: \\d{4})?)");
    private static final DateTimeFormatter DATE_WITHOUT_ZONE = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("EEE[,] [MMM d][d MMM][ uuuu] [h:mm:ss a][H:mm:ss][ uuuu]")
            .toFormatter(Locale.US)
            .withResolverStyle(ResolverStyle.STRICT);
    private static final Pattern WEEKS_AND_DAYS = Pattern
            .compile("(?=\\d{1,4}[wd])(?:(\\d{1,4})w)?(?:(\\d{1,4})d)?(.*)");

    /** Uses the zone of {@code clock}. */
    public Moments(Clock clock) {
        this(clock, LocalZone.of(clock.getZone()), _ -> Optional.empty());
    }

    /** Uses the system's clock, and the same zone as {@code date}. */
    public static Moments local() {
        String tz = System.getenv("TZ");
        LocalZone zone = tz == null
                ? LocalZone.of(ZoneId.systemDefault())
                : LocalZone.of(tz, ZoneId.systemDefault());
        return new Moments(Clock.system(zone.id()), zone, DateProgram::offsetAt);
    }

    /**
     * The moment that {@code typed} names.
     *
     * @throws CommandFailure if it names none, or two
     */
    public Moment parse(String typed) {
        String text = typed.strip().toLowerCase(Locale.ROOT);
        if (text.equals("latest")) {
            return new Moment.Latest();
        }
        if (text.matches("[1-9]\\d{0,17}")) {
            return new Moment.AtRevision(Long.parseLong(text));
        }
        if (text.matches("\\d{4}-\\d\\d-\\d\\d|today|yesterday")) {
            throw refusal(typed,
                    "is a date without a time: add the time, as in \"" + text + " 00:00\" or \""
                            + text + " 23:59:59\"");
        }
        Matcher time = TIME.matcher(text);
        Matcher date = DATE_OUTPUT.matcher(text.replaceAll("\\h+", " "));
        try {
            if (date.matches()) {
                return dateOutput(typed, date);
            }
            if (time.matches()) {
                return time(typed, time);
            }
        } catch (DateTimeException _) {
            throw refusal(typed, "is not a valid date and time");
        }
        // "10M" could mean months, so the case counts here.
        return duration(typed.strip().replaceAll("^-| +ago$", "")).filter(Duration::isPositive)
                .map(ago -> new Moment.AtTime(clock.millis() - ago.toMillis(), true))
                .orElseThrow(() -> refusal(typed,
                        "is neither a revision nor a time. Examples: 4711, 10m, 2d, 1w, 14:05,"
                                + " \"2026-03-01 14:05:30\", 2026-03-01T13:05:30Z, latest"));
    }

    private Moment dateOutput(String typed, Matcher parts) {
        LocalDateTime local = LocalDateTime.parse(parts.group(1) + parts.group(3),
                DATE_WITHOUT_ZONE);
        String zone = parts.group(2);
        ZoneOffset offset = zone.matches("[-+].*")
                ? ZoneOffset.of(zone)
                : localZone.offsetOf(zone, local).orElseThrow(() -> refusal(typed,
                        "has an ambiguous time zone. Replace " + zone.toUpperCase(Locale.ROOT)
                                + " with its offset, such as -0500"));
        if (!zone.matches("[-+].*|utc|gmt")) {
            requireSystemOffset(typed, local.toInstant(offset));
        }
        return new Moment.AtTime(local.toInstant(offset).toEpochMilli(), false);
    }

    private Moment time(String typed, Matcher parts) {
        if (parts.group(3) == null && !localZone.isExact()) {
            throw refusal(typed,
                    "is a local time, but this command cannot read the time zone rules in the TZ variable."
                            + " Add an offset such as -05:00, or set TZ to a name such as Europe/Berlin");
        }
        ZoneId zone = parts.group(3) == null
                ? localZone.id()
                : ZoneId.of(parts.group(3).toUpperCase(Locale.ROOT));
        String day = Objects.requireNonNullElse(parts.group(1), "today");
        LocalDate date = switch (day) {
            case "today" -> LocalDate.now(clock.withZone(zone));
            case "yesterday" -> LocalDate.now(clock.withZone(zone)).minusDays(1);
            default -> LocalDate.parse(day);
        };
        LocalDateTime local = date
                .atTime(LocalTime
                        .parse(parts.group(2).replace(',', '.').replaceFirst("^\\d:", "0$0")));
        if (parts.group(3) == null) {
            requireSystemOffset(typed, local.atZone(zone).toInstant());
        }
        var change = zone.getRules().getTransition(local);
        if (change != null) {
            throw refusal(typed,
                    (change.isGap() ? "does not exist" : "occurs twice") + " in " + zone
                            + ", because the clocks change. Choose "
                            + EXACT.format(local.atOffset(change.getOffsetBefore())) + " or "
                            + EXACT.format(local.atOffset(change.getOffsetAfter())));
        }
        return new Moment.AtTime(local.atZone(zone).toInstant().toEpochMilli(), false);
    }

    private void requireSystemOffset(String typed, Instant time) {
        ZoneOffset own = localZone.id().getRules().getOffset(time);
        systemOffset.apply(time).filter(offset -> !offset.equals(own)).ifPresent(offset -> {
            throw refusal(typed,
                    "is a local time, but \"date\" uses the offset " + offset
                            + " for it, and Java uses "
                            + own + " (" + localZone.id()
                            + "). Add the offset that you mean, as in \"2026-03-01 14:05"
                            + offset + "\"");
        });
    }

    /** A duration as in Go's flags, also with weeks and days, and with the units as words. Empty if {@code text} is none. */
    public static Optional<Duration> duration(String text) {
        String brief = text.replaceAll(" *(?:(w)eek|(d)ay|(h)our|(m)in(?:ute)?|(s)ec(?:ond)?)s? *",
                "$1$2$3$4$5");
        Matcher days = WEEKS_AND_DAYS.matcher(brief);
        try {
            return Optional.of(GoDuration.parse("it",
                    days.matches()
                            ? 24 * (7 * count(days, 1) + count(days, 2)) + "h" + days.group(3)
                            : brief));
        } catch (ConfigException _) {
            return Optional.empty();
        }
    }

    private static long count(Matcher parts, int group) {
        return Long.parseLong(Objects.requireNonNullElse(parts.group(group), "0"));
    }

    private static CommandFailure refusal(String typed, String problem) {
        return CommandFailure.badArguments("--at " + GoText.quoted(typed) + " " + problem);
    }

    /** A time in RFC 3339, which {@link #parse} reads back exactly. */
    public String text(long millis) {
        return EXACT.format(Instant.ofEpochMilli(millis).atZone(localZone.id()));
    }

    /** The moment in words. */
    public String text(Moment moment) {
        return switch (moment) {
            case Moment.AtRevision(long revision) -> "revision " + revision;
            case Moment.AtTime time -> text(time.millis());
            case Moment.Latest _ -> "the latest moment";
        };
    }

    /** The revisions and times of {@code span}. */
    public String text(Span span) {
        return "revisions " + span.historyRevision() + " to " + span.end().getRevision()
                + ", times "
                + text(span.start().getTimeMillis()) + " to " + text(span.end().getTimeMillis());
    }
}
