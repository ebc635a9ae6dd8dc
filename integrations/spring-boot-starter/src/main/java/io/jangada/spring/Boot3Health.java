// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** {@link GroupHealth} in the types of Spring Boot 3. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HealthIndicator.class)
final class Boot3Health {
    @Bean
    @ConditionalOnSingleCandidate(RaftNode.class)
    @ConditionalOnMissingBean(name = "jangadaHealthIndicator")
    HealthIndicator jangadaHealthIndicator(RaftNode<?> node) {
        return () -> health(GroupHealth.of(node.status()));
    }

    @Bean
    @ConditionalOnSingleCandidate(RaftHost.class)
    @ConditionalOnProperty("management.health.jangada-host.enabled")
    @ConditionalOnMissingBean(name = "jangadaHostHealthIndicator")
    HealthIndicator jangadaHostHealthIndicator(RaftHost host) {
        return () -> health(GroupHealth.of(host.status()));
    }

    private static Health health(GroupHealth health) {
        return Health.status(health.code()).withDetails(health.details()).build();
    }
}
