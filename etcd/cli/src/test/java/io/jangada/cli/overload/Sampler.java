// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import io.jangada.cli.Program;
import io.jangada.harness.Polling;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Measures the resources of Jangada's members, and appends each sample to a CSV file at once. Used by one thread. */
final class Sampler {

    private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");
    private static final Pattern DIRECT_BYTES = Pattern
            .compile("jvm_buffer_pool_used_bytes\\{pool=\"direct\"} (\\S+)");
    private static final Pattern DISK_KIB = Pattern.compile("(?m)^(\\d+)\t");

    private final LimitedCluster cluster;
    private final Path file;
    private final List<Growth.Sample> samples = new ArrayList<>();

    Sampler(LimitedCluster cluster, Path file) {
        this.cluster = cluster;
        this.file = file;
    }

    /** Samples each member. That costs it a full garbage collection. */
    void sample(Duration time) throws IOException, InterruptedException {
        if (samples.isEmpty()) {
            System.out.println("the samples go to " + file.toAbsolutePath());
            Files.writeString(file,
                    line("seconds,member", Stream.of(Resource.values()).map(Resource::label)));
        }
        for (LimitedMember member : cluster.members()) {
            Map<Resource, Long> amounts = new EnumMap<>(Resource.class);
            for (Resource resource : Resource.values()) {
                amounts.put(resource, measure(member, resource));
            }
            samples.add(new Growth.Sample(time, member.urls().name(), amounts));
            Files.writeString(file,
                    line(time.toSeconds() + "," + member.urls().name(), amounts.values().stream()),
                    StandardOpenOption.APPEND);
        }
    }

    List<Growth.Sample> samples() {
        return List.copyOf(samples);
    }

    private static String line(String start, Stream<?> cells) {
        return cells.map(String::valueOf).collect(Collectors.joining(",", start + ",", "\n"));
    }

    private long measure(LimitedMember member, Resource resource)
            throws IOException, InterruptedException {
        return switch (resource) {
            case LIVE_HEAP_KIB -> find(LIVE_BYTES, histogram(member)) >> 10;
            case DIRECT_KIB -> find(DIRECT_BYTES, metrics(member)) >> 10;
            case RESIDENT_KIB -> member.status("VmRSS");
            case THREADS -> member.status("Threads");
            case DESCRIPTORS ->
                Objects.requireNonNull(new File("/proc/" + member.pid(), "fd").list()).length;
            case DISK_KIB -> find(DISK_KIB, Program
                    .run(Map.of(), List.of("du", "-sk", member.dataDir().toString())).output());
        };
    }

    /* The last histogram stays beside the member's log, since it names the classes that leak. */
    private String histogram(LimitedMember member) throws IOException {
        String histogram = Program.run(Map.of(),
                List.of(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        "-J-Dsun.tools.attach.attachTimeout=" + Polling.PATIENCE.toMillis(),
                        Long.toString(member.pid()), "GC.class_histogram"))
                .output();
        Files.writeString(cluster.folder().resolve(member.urls().name() + ".histogram"), histogram);
        return histogram;
    }

    private String metrics(LimitedMember member) throws IOException, InterruptedException {
        try (Client client = cluster.client("monitor", member)) {
            return client.http(HttpClient.Version.HTTP_1_1)
                    .send(client.request("/metrics").build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private static long find(Pattern number, String text) throws IOException {
        Matcher found = number.matcher(text);
        if (!found.find()) {
            throw new IOException("no " + number + " in: " + text);
        }
        return (long) Double.parseDouble(found.group(1));
    }
}
