// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import io.jangada.server.config.ConfigException;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.internal.cluster.ClusterIds;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The flags of a member in a pod of the chart, and what follows from them for the other pods. Immutable. */
record PodFlags(FlagValues flags) {
    private static final String STATE = "initial-cluster-state";
    private static final String CLUSTER = "initial-cluster";
    private static final String TOKEN = "initial-cluster-token";
    private static final String PEER_URL = "initial-advertise-peer-urls";

    /** The chart refuses this flag too, but a manifest may have been edited. */
    void refuseForcing() throws ConfigException {
        if (flags.bool("force-new-cluster")) {
            throw new ConfigException(
                    "--force-new-cluster would make each pod a cluster of its own: remove the flag."
                            + " To continue from one volume, install the chart with restore.fromMember");
        }
    }

    /** Throws unless the names of the other pods follow from this one. A release of an earlier chart may have its own names. */
    void checkName() throws ConfigException {
        if (!name().matches(".+-\\d{1,9}") || !flags.text(PEER_URL).contains("//" + name() + ".")) {
            throw new ConfigException("--name is " + name()
                    + ", but must be the pod's name, and the host name in --" + PEER_URL
                    + " must start with that name");
        }
    }

    String name() {
        return flags.text("name");
    }

    String name(int ordinal) {
        return release() + "-" + ordinal;
    }

    String release() {
        return name().substring(0, name().lastIndexOf('-'));
    }

    int ordinal() {
        return Integer.parseInt(name().substring(release().length() + 1));
    }

    String host(int ordinal) {
        return URI.create(peerUrl(ordinal)).getHost();
    }

    private String peerUrl(int ordinal) {
        return flags.text(PEER_URL).replace("//" + name() + ".", "//" + name(ordinal) + ".");
    }

    /** Whether the rollout job had seen a cluster when this container started. */
    boolean isFounded() {
        return flags.text(STATE).equals("existing");
    }

    ServerConfig unchanged() throws ConfigException {
        return ServerFlags.config(flags);
    }

    /** A configuration that never founds a cluster. */
    ServerConfig joining() throws ConfigException {
        return with(Map.of(STATE, "existing"));
    }

    /** The same for the present number of pods. The flags have the number from the container's start. */
    ServerConfig joining(int replicas) throws ConfigException {
        return with(Map.of(STATE, "existing", CLUSTER, cluster(Math.max(replicas, ordinal() + 1))));
    }

    /** A configuration that founds the cluster of {@code claims}. */
    ServerConfig founding(List<Release.Claim> claims) throws ConfigException {
        return with(Map.of(STATE, "new", CLUSTER, cluster(claims.size()), TOKEN, token(claims)));
    }

    /** The ID that {@link #founding} leads to. */
    String clusterId(List<Release.Claim> claims) {
        return Long.toHexString(ClusterIds.clusterId(claims.stream()
                .map(claim -> ClusterIds.memberId(List.of(peerUrl(claim.ordinal())), token(claims)))
                .toList()));
    }

    private static String token(List<Release.Claim> claims) {
        return claims.stream().map(Release.Claim::uid).collect(Collectors.joining(","));
    }

    private String cluster(int count) {
        return IntStream.range(0, count).mapToObj(ordinal -> name(ordinal) + "=" + peerUrl(ordinal))
                .collect(Collectors.joining(","));
    }

    private ServerConfig with(Map<String, String> changes) throws ConfigException {
        Map<String, String> given = new HashMap<>(flags.given());
        given.putAll(changes);
        return ServerFlags.config(new FlagValues(given, List.of()));
    }
}
