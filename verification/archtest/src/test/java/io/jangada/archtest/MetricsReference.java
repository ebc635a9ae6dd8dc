// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import io.jangada.server.config.ConsoleMode;
import io.jangada.server.config.HttpConfig;
import io.jangada.testkit.EtcdCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The metrics that a member of a running cluster serves, with their help texts. */
final class MetricsReference {
    private static final Pattern FAMILY = Pattern
            .compile("(?m)^# HELP (?!jvm_)(\\w+) (.*)\n# TYPE \\w+ (\\w+)\n(.*)");
    private static final Pattern LABEL = Pattern.compile("[{,](?!le=)(\\w+)=\"");
    /** A member serves these a moment after its start, or after its answer to a call. */
    private static final List<String> LATE = List.of("etcd_debugging_mvcc_keys_total",
            "etcd_server_range_duration_seconds",
            "etcd_server_request_duration_seconds", "grpc_server_handling_seconds",
            "etcd_server_apply_duration_seconds", "etcd_server_healthchecks_total",
            "jangada_server_health", "jangada_disk_size_bytes");
    /** The first pattern that a name begins with decides its section. */
    private static final List<Map.Entry<String, String>> SECTIONS = List.of(
            Map.entry("Health", "\\w+_server_health"),
            Map.entry("Requests",
                    "grpc_|jangada_audit|etcd_network_client|etcd_server_(request|range|client)"),
            Map.entry("Load", "jangada_scheduler"),
            Map.entry("Disk", "\\w+_disk_|(etcd|jangada)_mvcc_db|etcd_server_quota"),
            Map.entry("Raft and the cluster", "(etcd|jangada)_(server|cluster)"),
            Map.entry("Peers", "etcd_network"),
            Map.entry("Keys, watches, leases and users", "etcd_(mvcc|debugging)"),
            Map.entry("The process", "process_|os_"));

    private MetricsReference() {}

    static String text() throws Exception {
        List<MatchResult> families = FAMILY.matcher(scrape()).results()
                .sorted(Comparator.comparing(family -> family.group(1))).toList();
        return SECTIONS.stream().map(Map.Entry::getKey)
                .map(title -> Markdown.section(title,
                        Markdown.table(List.of("metric", "type", "meaning"),
                                families.stream()
                                        .filter(family -> section(family.group(1)).equals(title))
                                        .map(MetricsReference::row))))
                .collect(Collectors.joining());
    }

    private static String section(String metric) {
        return SECTIONS.stream()
                .filter(section -> Pattern.compile(section.getValue()).matcher(metric).lookingAt())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no section for " + metric)).getKey();
    }

    private static List<String> row(MatchResult family) {
        String labels = LABEL.matcher(family.group(4)).results().map(label -> label.group(1))
                .collect(Collectors.joining(","));
        return List.of(
                Markdown.code(family.group(1) + (labels.isEmpty() ? "" : "{" + labels + "}")),
                family.group(3), Markdown.plain(family.group(2)));
    }

    private static String scrape() throws Exception {
        HttpConfig extensive = new HttpConfig(List.of(), List.of(), Set.of("*"), Set.of("*"), true,
                true, ConsoleMode.READ_ONLY);
        try (EtcdCluster cluster = EtcdCluster.builder().members(2)
                .options(config -> config.http(extensive)).start();
                HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            URI member = cluster.leader().endpoint();
            String metrics;
            do { // JUnit's time limit ends this.
                for (String path : List.of("/v3/kv/put", "/v3/kv/range")) {
                    send(client, HttpRequest.newBuilder(member.resolve(path))
                            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}")));
                }
                send(client, HttpRequest.newBuilder(member.resolve("/livez")));
                metrics = send(client, HttpRequest.newBuilder(member.resolve("/metrics")));
            } while (!LATE.stream().allMatch(metrics::contains));
            return metrics;
        }
    }

    private static String send(HttpClient client, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
}
