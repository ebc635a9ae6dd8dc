// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.raftnode.GroupConfig;

/** A bean that sets options of the group for which there is no property. */
@FunctionalInterface
public interface GroupCustomizer {
    /** Changes {@code builder}, which has the values of the properties. */
    void customize(GroupConfig.Builder builder);
}
