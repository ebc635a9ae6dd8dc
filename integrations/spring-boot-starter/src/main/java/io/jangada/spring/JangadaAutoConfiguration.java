// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.micrometer.MicrometerMetrics;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.RaftMetrics;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.StateMachine;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/**
 * Opens a {@link RaftHost} from {@link JangadaProperties}. If the application has a bean of
 * {@link MemoryState} or {@link StateMachine}, this also starts a group of it, and offers its
 * {@link RaftNode}. Both start with the context's life cycle, after all beans exist. Neither is
 * lazy: the other members need this one's vote.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "jangada.enabled", havingValue = "true", matchIfMissing = true)
@EnableConfigurationProperties({JangadaProperties.class, HostProperties.class})
@Lazy(false)
public final class JangadaAutoConfiguration {
    JangadaAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    RaftMetrics raftMetrics(ObjectProvider<MeterRegistry> registries) {
        MeterRegistry registry = registries.getIfUnique();
        return registry == null ? RaftMetrics.NONE : new MicrometerMetrics(registry);
    }

    @Bean
    @ConditionalOnMissingBean
    RaftHost raftHost(JangadaProperties properties, HostProperties more, RaftMetrics metrics,
            ObjectProvider<RaftHostCustomizer> customizers) {
        RaftHostBuilder builder = properties.hostBuilder().metrics(metrics)
                .applyThreads(more.applyThreads()).balanceLeaders(more.balanceLeaders());
        customizers.orderedStream().forEach(one -> one.customize(builder));
        RaftHost host = builder.prepare();
        if (metrics instanceof MicrometerMetrics meters) {
            meters.watch(host);
        }
        return host;
    }

    @Bean
    @ConditionalOnSingleCandidate(RaftHost.class)
    HostShutdown raftShutdown(RaftHost host) {
        return new HostShutdown(host);
    }

    @Bean(HostLifecycle.NAME)
    @ConditionalOnSingleCandidate(RaftHost.class)
    HostLifecycle raftLifecycle(RaftHost host, HostShutdown shutdown,
            ObjectProvider<RunningGroup> group,
            ConfigurableApplicationContext context) {
        return new HostLifecycle(host, shutdown, () -> group.ifAvailable(RunningGroup::watch),
                context);
    }

    @Bean
    @ConditionalOnBean(MemoryState.class)
    @ConditionalOnMissingBean({StateMachine.class, RaftNode.class})
    StateMachine<?> raftStateMachine(MemoryState<?> state) {
        return new MemoryStateMachine<>(state);
    }

    @Bean
    @ConditionalOnBean(StateMachine.class)
    @ConditionalOnMissingBean(RaftNode.class)
    RunningGroup raftGroup(JangadaProperties properties, HostProperties more, RaftHost host,
            HostShutdown shutdown, StateMachine<?> machine,
            RaftMetrics metrics, ObjectProvider<GroupCustomizer> customizers) throws IOException {
        GroupConfig.Builder builder = properties.groupBuilder();
        customizers.orderedStream().forEach(one -> one.customize(builder));
        RaftNode<?> node = host.start(builder.build(), machine);
        node.leaderPriorities(more.leaderPriorities());
        return new RunningGroup(shutdown, properties.group(), node, metrics);
    }

    /** Spring injects a bean whose type has a variable into {@code RaftNode<Anything>}. */
    @Bean
    @ConditionalOnBean(RunningGroup.class)
    @SuppressWarnings("unchecked")
    <R> RaftNode<R> raftNode(RunningGroup group) {
        return (RaftNode<R>) group.node();
    }
}
