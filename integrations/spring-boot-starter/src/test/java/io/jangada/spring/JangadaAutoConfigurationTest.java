// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** With Spring Boot 3; the applications in examples/ also run with Spring Boot 4. */
class JangadaAutoConfigurationTest {
    @TempDir
    Path directory;

    /** Counts commands. */
    static final class Count implements MemoryState<Long>, DisposableBean {
        private long count;
        private Runnable atEnd = () -> {};

        @Override
        public Long apply(Bytes command) {
            return ++count;
        }

        @Override
        public Bytes save() {
            return Bytes.utf8(Long.toString(count));
        }

        @Override
        public void load(Bytes saved) {
            count = Long.parseLong(saved.toUtf8());
        }

        @Override
        public void destroy() {
            atEnd.run();
        }
    }

    /** A bean of the application; it proposes once more while the context closes. */
    record Service(RaftNode<Long> node) implements DisposableBean {
        long count() {
            return ((ProposalResult.Applied<Long>) node.propose(Bytes.utf8("+")).join()).result();
        }

        @Override
        public void destroy() {
            long _ = count();
        }
    }

    private ApplicationContextRunner member() {
        return member(directory);
    }

    static ApplicationContextRunner member(Path directory) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(JangadaAutoConfiguration.class,
                        JangadaHealthAutoConfiguration.class))
                .withPropertyValues("jangada.cluster-id=7", "jangada.member-id=1",
                        "jangada.directory=" + directory, "jangada.members.1=127.0.0.1:0",
                        "jangada.proposal-timeout=1m");
    }

    @Test
    void theNodeStopsAfterItsUsersAndBeforeItsState() {
        var application = member().withBean(Count.class).withBean(Service.class);
        List<Boolean> stopped = new ArrayList<>();
        application.run(context -> {
            Service service = context.getBean(Service.class);
            assertThat(service.count()).isEqualTo(1);
            context.getBean(Count.class).atEnd = () -> stopped
                    .add(service.node().status().stopped());
        });

        assertThat(stopped).containsExactly(true);
        application.run(context -> assertThat(context.getBean(Service.class).count()).isEqualTo(3));
    }

    @Test
    void healthAndMetersFollowTheNode() {
        member().withBean(Count.class).withBean(SimpleMeterRegistry.class).run(context -> {
            RaftNode<?> node = context.getBean(RaftNode.class);
            HealthIndicator health = context.getBean(HealthIndicator.class);
            node.propose(Bytes.utf8("+")).join();
            assertThat(health.health().getStatus()).isEqualTo(Status.UP);

            context.getBean(RaftHost.class).close();

            assertThat(health.health().getStatus()).isEqualTo(Status.DOWN);
            MeterRegistry meters = context.getBean(MeterRegistry.class);
            assertThat(meters.get("jangada.stopped").gauge().value()).isEqualTo(1);
            assertThat(meters.get("jangada.proposals").tag("result", "applied").timer().count())
                    .isEqualTo(1);
        });
    }

    @Test
    void aMemberWithoutALeaderIsOutOfService() {
        member().withBean(Count.class).withPropertyValues("jangada.start=join").run(
                context -> assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                        .isEqualTo(Status.OUT_OF_SERVICE));
    }

    @Test
    void healthAndMetersFollowTheHost() {
        member().withBean(SimpleMeterRegistry.class)
                .withPropertyValues("management.health.jangada-host.enabled=true",
                        "jangada.start=join")
                .run(context -> {
                    HealthIndicator health = context.getBean(HealthIndicator.class);
                    assertThat(health.health().getStatus()).isEqualTo(Status.UP);

                    context.getBean(RaftHost.class).start(
                            context.getBean(JangadaProperties.class).groupBuilder().build(),
                            new MemoryStateMachine<>(new Count()));

                    assertThat(health.health().getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
                    assertThat(context.getBean(MeterRegistry.class).get("jangada.groups.leaderless")
                            .gauge().value()).isEqualTo(1);
                });
    }

    @Test
    void customizersHaveTheLastWord() {
        Path log = directory.resolve("elsewhere");
        member().withBean(RaftHostCustomizer.class, () -> builder -> builder.walDirectory(log))
                .run(context -> {
                    assertThat(log).isNotEmptyDirectory();
                    assertThat(context).doesNotHaveBean(RaftNode.class)
                            .doesNotHaveBean(HealthIndicator.class);
                });
        member().withBean(Count.class)
                .withBean(GroupCustomizer.class, () -> builder -> builder.snapshotCount(-1))
                .run(context -> assertThat(context).getFailure().rootCause()
                        .hasMessageContaining("snapshotCount"));
    }

    @Test
    void aPropertyTurnsItOff() {
        member().withBean(Count.class).withPropertyValues("jangada.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(RaftHost.class));
    }

    @ParameterizedTest
    @CsvSource({
        "cluster-id=0,             set jangada.cluster-id",
        "member-id=0,              set jangada.member-id",
        "member-id=2,              set jangada.members.2",
        "directory=,               set jangada.directory",
        "members.2=nowhere,        jangada.members.2: address nowhere has no port",
        "listen=127.0.0.1:70000,   jangada.listen: port 70000",
        "tls.key=key.pem,          set all of jangada.tls.certificate",
        "apply-threads=0,          applyThreads is 0",
        "balance-leaders=perhaps,  perhaps",
        "leader-priorities.0=1,    leaderPriorities has member id 0",
        "election-timeout-ticks=1, electionTimeoutTicks"})
    void aWrongPropertyIsNamed(String property, String advice) {
        member().withBean(Count.class).withPropertyValues("jangada." + property)
                .run(context -> assertThat(context).getFailure().rootCause()
                        .hasMessageContaining(advice));
    }
}
