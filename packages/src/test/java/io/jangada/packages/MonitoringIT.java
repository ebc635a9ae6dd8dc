// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** The alert rules and the dashboard. Needs {@code promtool}. */
@Tag("thorough")
@Tag("packages")
class MonitoringIT {
    private static final Path RULES = Path.of("monitoring/rules.yaml");
    private static final Path DASHBOARD = Path.of("monitoring/dashboard.json");
    private static final Pattern WORD = Pattern.compile("\\b[a-zA-Z]\\w*");
    private static final Pattern TEXT = Pattern.compile("\"[^\"]*\"");
    /** The words of PromQL that the queries use, and what Prometheus itself adds to a member's metrics. */
    private static final Set<String> OF_PROMETHEUS = Set.of("by", "count", "group_right",
            "histogram_quantile", "min",
            "absent", "increase", "max", "max_over_time", "or", "unless", "offset", "on", "rate",
            "sum", "time", "up", "job", "instance");

    /** All values of the key {@code expr}, at any depth. JSON is YAML, too. */
    private static List<String> queries(Path file) throws IOException {
        return queriesIn(new Yaml().load(Files.readString(file)))
                .map(query -> query.replace("$__rate_interval", "1m")).toList();
    }

    private static Stream<String> queriesIn(Object node) {
        return switch (node) {
            case Map<?, ?> map when map.get("expr") instanceof String query -> Stream.of(query);
            case Map<?, ?> map -> queriesIn(map.values());
            case Collection<?> items -> items.stream().flatMap(MonitoringIT::queriesIn);
            default -> Stream.empty();
        };
    }

    private static Set<String> names(Stream<String> lines) {
        return new TreeSet<>(
                lines.flatMap(line -> WORD.matcher(TEXT.matcher(line).replaceAll("")).results())
                        .map(MatchResult::group).toList());
    }

    @Test
    void eachAlertFiresForItsFaultAndNotForASoundMember() throws Exception {
        Path ofMembers = Path.of("src/test/resources/rules-test.yaml");
        Path ofBackups = ofMembers.resolveSibling("backup-rules-test.yaml");

        Programs.run("promtool", "test", "rules", ofMembers.toString(), ofBackups.toString());

        assertThat(Pattern.compile("alertname=\"\\w+")
                .matcher(Files.readString(ofMembers) + Files.readString(ofBackups))
                .results().map(MatchResult::group).distinct())
                .hasSameSizeAs(queries(RULES));
    }

    @Test
    void prometheusParsesTheQueriesOfTheDashboard(@TempDir Path folder) throws Exception {
        List<Map<String, String>> rules = new ArrayList<>();
        queries(DASHBOARD).forEach(
                query -> rules.add(Map.of("record", "panel" + rules.size(), "expr", query)));
        Path file = Files.writeString(folder.resolve("rules.yaml"),
                new Yaml().dump(
                        Map.of("groups", List.of(Map.of("name", "dashboard", "rules", rules)))));
        assertThat(Programs.run("promtool", "check", "rules", file.toString()))
                .containsPattern("SUCCESS: \\d\\d rules");
    }

    @Test
    void aRunningMemberOrBackupHasEachMetricAndLabel(@TempDir Path folder) throws Exception {
        Set<String> used = names(
                Stream.concat(queries(RULES).stream(), queries(DASHBOARD).stream()));
        used.removeAll(OF_PROMETHEUS);
        String url = Member.freeUrl();
        String backupUrl = Member.freeUrl();
        List<String> peers = List.of(Member.freeUrl(), Member.freeUrl());
        try (Member member = start(folder, 0, url, peers);
                Member peer = start(folder, 1, Member.freeUrl(), peers);
                Member backup = new Member(
                        List.of(Built.JANGADA, "backup", "run",
                                Files.createDirectory(folder.resolve("backup")).toString(),
                                "--endpoints=" + url,
                                "--metrics-address=" + backupUrl.replace("http://", "")),
                        Map.of("JANGADA_JAVA_OPTS", "-XX:TieredStopAtLevel=1"),
                        folder.resolve("backup.log"))) {
            member.put(url);
            String metrics = member.await(url + "/metrics") + backup.await(backupUrl + "/metrics");
            peer.stop();
            assertThat(used).hasSizeGreaterThan(25)
                    .isSubsetOf(names(metrics.lines().filter(line -> !line.startsWith("#"))));
        }
    }

    private static Member start(Path folder, int number, String url, List<String> peers)
            throws IOException {
        return new Member(
                List.of(Built.ETCD, "--name=m" + number,
                        "--data-dir=" + folder.resolve("m" + number),
                        "--listen-client-urls=" + url, "--advertise-client-urls=" + url,
                        "--listen-peer-urls=" + peers.get(number),
                        "--initial-advertise-peer-urls=" + peers.get(number),
                        "--initial-cluster=m0=" + peers.get(0) + ",m1=" + peers.get(1)),
                Map.of("JANGADA_JAVA_OPTS", "-XX:TieredStopAtLevel=1"),
                folder.resolve("log" + number));
    }
}
