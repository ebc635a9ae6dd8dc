// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.jangada.raft.model.Bytes;
import io.jangada.server.internal.cluster.Origin;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member's judgement of itself at one moment. Immutable.
 *
 * @param member its ID
 * @param lineage where its data comes from
 * @param findings what is wrong, in the order of the checks; empty if all is well
 * @param certificates those that it depends on, the first to expire first
 */
public record Report(long member, Lineage lineage, List<Finding> findings,
        List<Expiry> certificates) {

    /** A report has the worst findings of each check. */
    static final int FINDINGS_PER_CHECK_MAX = 4;
    static final int CERTIFICATES_MAX = 8;
    private static final String ASK_AS_USER = "To see the details, authenticate: run jangada doctor with --user or --cert.";

    /**
     * The end of a certificate.
     *
     * @param side {@code clients} or {@code peers}
     * @param isAuthority whether the member trusts it; otherwise the member shows it
     * @param subject its distinguished name
     * @param notAfter its last valid moment
     */
    public record Expiry(String side, boolean isAuthority, String subject, Instant notAfter) {}

    /**
     * Where a member's data comes from.
     *
     * @param origin how its cluster began
     * @param source the ID of the cluster that it follows as a standby; otherwise 0
     */
    public record Lineage(Origin origin, long source) {
        /** For a caller without a user. It contradicts no origin. */
        public static final Lineage UNKNOWN = new Lineage(Origin.UNDECIDED, 0);
    }

    /** Copies the lists. */
    public Report {
        findings = List.copyOf(findings);
        certificates = List.copyOf(certificates);
    }

    /** The report before the first judgement. */
    static Report empty(long member) {
        return new Report(member, Lineage.UNKNOWN, List.of(), List.of());
    }

    /** Orders what the checks have found, and limits it. */
    static Report of(long member, Lineage lineage, List<Finding> found, List<Expiry> certificates) {
        return new Report(member, lineage,
                Stream.of(Check.values()).flatMap(check -> found.stream()
                        .filter(one -> one.isOf(check))
                        .sorted(Comparator.comparing(Finding::level).reversed())
                        .limit(FINDINGS_PER_CHECK_MAX)).toList(),
                certificates.stream().sorted(Comparator.comparing(Expiry::notAfter))
                        .limit(CERTIFICATES_MAX).toList());
    }

    /** The level of the worst finding of {@code check}; empty if it has none. */
    public Optional<Level> level(Check check) {
        return findings.stream().filter(one -> one.isOf(check)).map(Finding::level)
                .max(Comparator.naturalOrder());
    }

    /** For each check, by its label: 0 if all is well, 1 for a warning, 2 for a problem. */
    public Map<String, Integer> gauges() {
        return Stream.of(Check.values()).collect(Collectors.toMap(Check::label,
                check -> level(check).map(level -> level == Level.WARNING ? 1 : 2).orElse(0)));
    }

    /** The report whose texts also name clients. */
    Report forAdministrator() {
        return new Report(member, lineage,
                findings.stream().map(Finding::forAdministrator).toList(),
                certificates);
    }

    /** The report for a caller without a user. It tells no more than the metrics, which need no user either. */
    public Report levelsOnly() {
        return new Report(member, Lineage.UNKNOWN, Stream.of(Check.values())
                .flatMap(check -> level(check).stream().map(level -> new Finding(check.label(),
                        level, Long.toHexString(member) + ": " + check.general(),
                        check == Check.QUORUM ? QuorumFindings.WAY_OUT : ASK_AS_USER)))
                .toList(), List.of());
    }

    /** The fields {@code id}, {@code origin}, {@code history}, {@code standbyOf}, {@code health} and {@code certificates}. */
    public JsonObject json() {
        JsonArray health = new JsonArray();
        for (Finding one : findings) {
            JsonObject json = new JsonObject();
            json.addProperty("check", one.check());
            json.addProperty("level", one.level().label());
            json.addProperty("text", one.text());
            json.addProperty("advice", one.advice());
            health.add(json);
        }
        JsonArray ends = new JsonArray();
        for (Expiry one : certificates) {
            JsonObject json = new JsonObject();
            json.addProperty("side", one.side());
            json.addProperty("authority", one.isAuthority());
            json.addProperty("subject", one.subject());
            json.addProperty("notAfter", one.notAfter().toString());
            ends.add(json);
        }
        JsonObject all = new JsonObject();
        all.addProperty("id", Long.toHexString(member));
        if (!lineage.equals(Lineage.UNKNOWN)) {
            all.addProperty("origin",
                    HexFormat.of().formatHex(lineage.origin().encode().toByteArray()));
            if (lineage.origin().history() != 0) {
                all.addProperty("history", Long.toHexString(lineage.origin().history()));
            }
            all.addProperty("standbyOf", Long.toHexString(lineage.source()));
        }
        all.add("health", health);
        all.add("certificates", ends);
        return all;
    }

    /** Reads {@link #json}; empty if {@code text} is something else. A level of a newer member counts as a problem. */
    public static Optional<Report> parse(String text) {
        try {
            JsonObject all = JsonParser.parseString(text).getAsJsonObject();
            return Optional
                    .of(new Report(Long.parseUnsignedLong(field(all, "id").getAsString(), 16),
                            lineage(all), objects(all, "health").map(Report::finding).toList(),
                            objects(all, "certificates").map(Report::expiry).toList()));
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException
                | IllegalArgumentException | DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private static Lineage lineage(JsonObject json) {
        if (!json.has("origin")) {
            return Lineage.UNKNOWN;
        }
        Bytes origin = Bytes.wrap(HexFormat.of().parseHex(field(json, "origin").getAsString()));
        long history = json.has("history")
                ? Long.parseUnsignedLong(field(json, "history").getAsString(), 16)
                : 0;
        return new Lineage(
                Origin.decode(origin).map(known -> known.inHistory(history))
                        .orElse(Origin.UNDECIDED),
                Long.parseUnsignedLong(field(json, "standbyOf").getAsString(), 16));
    }

    private static Finding finding(JsonObject json) {
        return new Finding(field(json, "check").getAsString(),
                field(json, "level").getAsString().equals(Level.WARNING.label())
                        ? Level.WARNING
                        : Level.PROBLEM,
                field(json, "text").getAsString(), field(json, "advice").getAsString());
    }

    private static Expiry expiry(JsonObject json) {
        return new Expiry(field(json, "side").getAsString(),
                field(json, "authority").getAsBoolean(),
                field(json, "subject").getAsString(),
                Instant.parse(field(json, "notAfter").getAsString()));
    }

    private static Stream<JsonObject> objects(JsonObject json, String name) {
        return field(json, name).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject);
    }

    private static JsonElement field(JsonObject json, String name) {
        if (!json.has(name)) {
            throw new JsonParseException(
                    "the member sent a malformed health report: the field " + name + " is missing");
        }
        return json.get(name);
    }
}
