// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * More properties {@code jangada.*}: {@link JangadaProperties} is a public record, and takes no new components. Immutable.
 *
 * @param applyThreads Number of threads that call the state machines.
 * @param balanceLeaders Whether this host transfers leaders to peers that lead fewer groups.
 * @param leaderPriorities Priority of each member in the starter's group, by its ID. The highest one leads.
 */
@ConfigurationProperties("jangada")
record HostProperties(@DefaultValue("1") int applyThreads, boolean balanceLeaders,
        @DefaultValue Map<Long, Integer> leaderPriorities) {
    HostProperties {
        leaderPriorities = Map.copyOf(leaderPriorities);
    }
}
