// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

/** Whether a member without data founds a cluster or joins one (etcd: initial-cluster-state). */
public enum InitialClusterState {
    /** The member founds the cluster with the other initial members. */
    NEW,
    /** The member joins a running cluster. */
    EXISTING;

    /**
     * Parses etcd's words {@code new} and {@code existing}.
     *
     * @throws ConfigException if {@code text} is neither
     */
    public static InitialClusterState parse(String text) throws ConfigException {
        return switch (text) {
            case "new" -> NEW;
            case "existing" -> EXISTING;
            default -> throw new ConfigException(
                    "--initial-cluster-state is \"" + text + "\", must be \"new\" or \"existing\"");
        };
    }
}
