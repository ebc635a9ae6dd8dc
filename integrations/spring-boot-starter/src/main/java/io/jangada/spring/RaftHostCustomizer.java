// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.raftnode.RaftHostBuilder;

/** A bean that sets options of the host for which there is no property. */
@FunctionalInterface
public interface RaftHostCustomizer {
    /** Changes {@code builder}, which has the values of the properties. */
    void customize(RaftHostBuilder builder);
}
