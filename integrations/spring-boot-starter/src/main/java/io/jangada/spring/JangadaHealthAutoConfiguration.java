// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.raftnode.RaftNode;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Import;

/** Adds the health indicator {@code jangada} for the application's only {@link RaftNode}, and on request {@code jangadaHost} for all groups. */
@AutoConfiguration(after = JangadaAutoConfiguration.class)
@ConditionalOnProperty(name = "management.health.jangada.enabled", matchIfMissing = true)
@Import({Boot3Health.class, Boot4Health.class})
public final class JangadaHealthAutoConfiguration {
    JangadaHealthAutoConfiguration() {}
}
