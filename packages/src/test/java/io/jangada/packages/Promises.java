// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Watches a cluster without TLS: a majority of its members is always up, and it loses no acknowledged write. */
final class Promises implements AutoCloseable {
    private final Kubelet kubelet;
    /** The members that have voted, and are not known to be removed. Only the thread of {@link #majority} uses it. */
    private final Set<String> voters = new TreeSet<>();
    private Set<String> lastUp = Set.of();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    /** Only the thread of {@link #writes} uses it. */
    private int writeCount;
    private final Repeated majority;
    private final Repeated writes;

    Promises(Kubelet kubelet) {
        this.kubelet = kubelet;
        majority = new Repeated(Duration.ofMillis(20), this::checkMajority);
        writes = new Repeated(Duration.ofMillis(100), this::write);
    }

    /* The members' own lists answer at once, and without a quorum. So a later removal cannot excuse a majority that is lost now. */
    private void checkMajority() throws InterruptedException {
        Map<String, Container> up = kubelet.up();
        voters.addAll(up.keySet());
        if (up.size() * 2 > voters.size() && up.keySet().equals(lastUp)) {
            return;
        }
        lastUp = up.keySet();
        for (Container member : up.values()) {
            try {
                voters.retainAll(pods(member));
            } catch (IOException ignored) { // It has just stopped.
            }
        }
        assertThat(voters.stream().filter(up::containsKey).count() * 2)
                .as("of the voters %s, these are up: %s", voters, up.keySet())
                .isGreaterThan(voters.size());
    }

    private void write() throws InterruptedException {
        List<Container> up = List.copyOf(kubelet.up().values());
        String key = base64("key/" + writeCount++);
        try {
            if (!up.isEmpty()) {
                post(up.get(writeCount % up.size()), "kv/put", Map.of("key", key, "value", key));
                acknowledged.add(key);
            }
        } catch (IOException ignored) { // Its outcome is unknown.
        }
    }

    /** Checks that the pods that are up are the whole cluster, and that each has all acknowledged writes. Returns their number. */
    int check() throws IOException, InterruptedException {
        majority.check();
        writes.check();
        Set<String> expected = Set.copyOf(acknowledged);
        assertThat(expected).isNotEmpty();
        Map<String, Container> up = kubelet.up();
        for (Container member : up.values()) {
            assertThat(names(member)).containsExactlyInAnyOrderElementsOf(up.keySet());
            Set<String> lost = new HashSet<>(expected);
            post(member, "kv/range", Map.of("key", base64("key/"), "range_end", base64("key0")))
                    .findValuesAsText("value").forEach(lost::remove);
            assertThat(lost).as("acknowledged writes that are lost").isEmpty();
        }
        return expected.size();
    }

    /* A member of an earlier release is ready before it has published its name. */
    private static List<String> pods(Container member) throws IOException, InterruptedException {
        return post(member, "cluster/member/list", Map.of("linearizable", false))
                .findValues("peerURLs").stream()
                .map(urls -> urls.path(0).asText().replaceAll(".*//|[.:].*", "")).toList();
    }

    private static List<String> names(Container member)
            throws IOException, InterruptedException {
        return post(member, "cluster/member/list", Map.of("linearizable", true))
                .path("members").valueStream()
                .map(one -> one.path("name").asText()).toList();
    }

    private static JsonNode post(Container member, String path, Map<String, ?> body)
            throws IOException, InterruptedException {
        return Http.call("POST", member.url("client") + "/v3/" + path, body);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        try (majority) {
            writes.close();
        }
    }
}
