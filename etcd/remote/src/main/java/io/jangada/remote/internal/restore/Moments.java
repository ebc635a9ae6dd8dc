// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.restore;

import io.jangada.remote.internal.chain.Span;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.output.GoText;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.GoDuration;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and prints times as people type them, in the zone of {@code clock}. Immutable. */
public record Moments(Clock clock) {
    private static final DateTimeFormatter EXACT = DateTimeFormatter
            .ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);
    private static final Pattern TIME = Pattern.compile(
            "(?:(\\d{4}-\\d\\d-\\d\\d|today|yesterday)[t ] *)?(\\d\\d?:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) *(z|utc|[-+]\\d\\d(?::?\\d\\d)?)?");
    private static final Pattern DAYS = Pattern.compile("(\\d{1,4})d(.*)");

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
            throw refusal(typed, "is a whole day: add the time, as in \"" + text + " 00:00\" or \""
                    + text + " 23:59:59\"");
        }
        Matcher time = TIME.matcher(text);
        try {
            if (time.matches()) {
                return time(typed, time);
            }
        } catch (DateTimeException ignored) {
            throw refusal(typed, "is not a valid date and time");
        }
        // "10M" could mean months, so the case counts here.
        return duration(typed.strip().replaceAll("^-| +ago$", "")).filter(Duration::isPositive)
                .map(ago -> new Moment.AtTime(clock.millis() - ago.toMillis(), true))
                .orElseThrow(() -> refusal(typed,
                        "is neither a revision nor a time. Examples: 4711, 10m, 2d, 14:05,"
                                + " \"2026-03-01 14:05:30\", 2026-03-01T13:05:30Z, latest"));
    }

    private Moment time(String typed, Matcher parts) {
        ZoneId zone = parts.group(3) == null
                ? clock.getZone()
                : ZoneId.of(parts.group(3).toUpperCase(Locale.ROOT));
        String day = Objects.requireNonNullElse(parts.group(1), "today");
        LocalDate date = switch (day) {
            case "today" -> LocalDate.now(clock.withZone(zone));
            case "yesterday" -> LocalDate.now(clock.withZone(zone)).minusDays(1);
            default -> LocalDate.parse(day);
        };
        LocalDateTime local = date
                .atTime(LocalTime.parse(parts.group(2).replaceFirst("^\\d:", "0$0")));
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

    /** A duration as in Go's flags, also with days, and with the units as words. Empty if {@code text} is none. */
    public static Optional<Duration> duration(String text) {
        String brief = text.replaceAll(" *(?:(d)ay|(h)our|(m)in(?:ute)?|(s)ec(?:ond)?)s? *",
                "$1$2$3$4");
        Matcher days = DAYS.matcher(brief);
        try {
            return Optional.of(GoDuration.parse("it",
                    days.matches()
                            ? 24 * Long.parseLong(days.group(1)) + "h" + days.group(2)
                            : brief));
        } catch (ConfigException ignored) {
            return Optional.empty();
        }
    }

    private static CommandFailure refusal(String typed, String problem) {
        return CommandFailure.badArguments("--at " + GoText.quoted(typed) + " " + problem);
    }

    /** A time in RFC 3339, which {@link #parse} reads back exactly. */
    public String text(long millis) {
        return EXACT.format(Instant.ofEpochMilli(millis).atZone(clock.getZone()));
    }

    /** The moment in words. */
    public String text(Moment moment) {
        return switch (moment) {
            case Moment.AtRevision(long revision) -> "revision " + revision;
            case Moment.AtTime time -> text(time.millis());
            case Moment.Latest ignored -> "the latest moment";
        };
    }

    /** The revisions and times of {@code span}. */
    public String text(Span span) {
        return "revisions " + span.historyRevision() + " to " + span.end().getRevision()
                + ", times "
                + text(span.start().getTimeMillis()) + " to " + text(span.end().getTimeMillis());
    }
}
