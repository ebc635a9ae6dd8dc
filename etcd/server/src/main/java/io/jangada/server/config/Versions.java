// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

/** The versions that this server reports to etcd's clients and tools. */
public final class Versions {
    /** The version of etcd whose API this server has. */
    public static final String ETCD = "3.7.5";
    /** The version of the API, in the form of etcd's programs. */
    public static final String API = "3.7";
    /** The version of the cluster. */
    public static final String CLUSTER = "3.7.0";
    /** The version of the stored state, in etcd's terms. */
    public static final String STORAGE = "3.7.0";

    private Versions() {}
}
