// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static java.util.Objects.requireNonNull;

import io.jangada.network.FreePorts;
import io.kubernetes.client.openapi.models.V1Container;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The chart's three pods as processes. Each has its own loopback address, its name in a hosts file, and a folder as its volume. */
final class Pods implements AutoCloseable {
    static final int COUNT = 3;

    private final Path folder;
    private final List<Integer> ports = FreePorts.reserve(3);
    private final V1Container container;
    private final Path hosts;
    private final Map<Integer, Member> members = new HashMap<>();

    Pods(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        var set = requireNonNull(
                Chart.first(V1StatefulSet.class, Chart.yaml("ports.client=" + ports.get(0),
                        "ports.peer=" + ports.get(1), "ports.metrics=" + ports.get(2))).getSpec());
        container = requireNonNull(set.getTemplate().getSpec()).getContainers().getFirst();
        hosts = Files.write(folder.resolve("hosts"), IntStream.range(0, COUNT).mapToObj(
                pod -> address(pod) + " jangada-" + pod + "." + set.getServiceName()
                        + ".default.svc.cluster.local")
                .toList());
    }

    private static String address(int pod) {
        return "127.0.0." + (11 + pod);
    }

    /** Starts all pods, and waits until they are ready. */
    void startAll() throws IOException, InterruptedException {
        for (int pod = 0; pod < COUNT; pod++) {
            start(pod, "volume");
        }
        for (int pod = 0; pod < COUNT; pod++) {
            awaitReady(pod);
        }
    }

    /** Starts {@code pod} on its volume of this name, which is empty at first. */
    void start(int pod, String volume) throws IOException {
        List<String> command = new ArrayList<>(List.of(Built.ETCD));
        for (String argument : requireNonNull(container.getArgs())) {
            command.add(argument.replace("$(POD_NAME)", "jangada-" + pod)
                    .replace("0.0.0.0", address(pod))
                    .replace(requireNonNull(container.getVolumeMounts()).getFirst().getMountPath(),
                            folder.resolve(volume + pod).toString()));
        }
        members.put(pod, new Member(command,
                Map.of("JANGADA_JAVA_OPTS",
                        "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + hosts),
                folder.resolve("log" + pod)));
    }

    /** Waits until all probes of {@code pod} pass. */
    void awaitReady(int pod) throws IOException, InterruptedException {
        for (var probe : Arrays.asList(container.getStartupProbe(), container.getLivenessProbe(),
                container.getReadinessProbe())) {
            var get = requireNonNull(requireNonNull(probe).getHttpGet());
            member(pod).await(url(pod, get.getPort().getStrValue()) + get.getPath());
        }
    }

    /** The URL of the container's port with this name. */
    String url(int pod, String port) {
        return "http://" + address(pod) + ":" + requireNonNull(container.getPorts()).stream()
                .filter(one -> port.equals(one.getName())).findAny().orElseThrow()
                .getContainerPort();
    }

    Member member(int pod) {
        return requireNonNull(members.get(pod));
    }

    @Override
    public void close() {
        members.values().forEach(Member::close);
    }
}
