// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Writes to each member's pod all the time, whether it is ready or not, and adds the responses to a {@link WriteHistory}. Each ordinal has its
 * own thread, so a pod that hangs cannot hide a second cluster. Thread-safe.
 */
final class Observer implements AutoCloseable {
    private static final int MEMBERS_MAX = 5;
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Client client;
    private final WriteHistory history;
    private final List<Repeated> tasks = new ArrayList<>();
    /** A pod that restarts or gets ready is a new element, so the observer reads its origin again. */
    private final Set<Pod> withKnownOrigin = ConcurrentHashMap.newKeySet();
    /** Written by the thread that lists the pods; read by the writers. */
    private volatile List<Pod> pods = List.of();
    /** Written by the test; read by the thread that lists the pods. */
    private volatile int readyCountMin;
    /** Written by the test; read by the writers. */
    private volatile Set<String> ignoredPods = Set.of();

    Observer(Terminal terminal, Client client, WriteHistory history) {
        this.client = client;
        this.history = history;
        tasks.add(new Repeated(PAUSE, () -> listPods(terminal)));
        Pod.names(MEMBERS_MAX)
                .forEach(name -> tasks.add(new Repeated(PAUSE, () -> writeIfPossible(name))));
    }

    /** From now on, the observer fails if fewer than {@code count} pods are ready. */
    void requireReady(int count) {
        readyCountMin = count;
    }

    void ignore(Set<String> podNames) {
        ignoredPods = Set.copyOf(podNames);
    }

    private void listPods(Terminal terminal) throws IOException, InterruptedException {
        int requiredBefore = readyCountMin;
        pods = terminal.pods(Pod.MEMBERS);
        assertThat(pods.stream().filter(Pod::isReady).count()).as("ready pods among %s", pods)
                .isGreaterThanOrEqualTo(Math.min(requiredBefore, readyCountMin));
    }

    private void writeIfPossible(String name) throws InterruptedException {
        for (Pod pod : pods) {
            if (pod.name().equals(name) && !pod.address().isEmpty()
                    && !ignoredPods.contains(name)) {
                try {
                    write(pod);
                } catch (IOException _) { // The outcome is unknown.
                }
            }
        }
    }

    /** Writes once, and throws unless the member acknowledges it. */
    void write(Pod pod) throws IOException, InterruptedException {
        Map.Entry<Long, String> earlier = history.newest();
        history.add(client.write(pod, earlier.getValue()), earlier.getKey());
        if (!withKnownOrigin.contains(pod)) {
            readOrigin(pod);
            withKnownOrigin.add(pod);
        }
    }

    /** Adds the member's origin to the history. Returns false if the member names none. */
    boolean readOrigin(Pod pod) throws IOException, InterruptedException {
        List<String> origins = Client.metric(pod, "jangada_server_origin");
        origins.forEach(history::addOrigin);
        return !origins.isEmpty();
    }

    /** Throws if the observer has seen a violation. */
    void check() {
        tasks.forEach(Repeated::check);
    }

    @Override
    public void close() {
        tasks.forEach(Repeated::stop);
        tasks.forEach(Repeated::close);
    }
}
