// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.DirectoryState;
import io.jangada.raftnode.DirectoryStateMachine;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.StateMachine;
import io.jangada.spring.JangadaAutoConfigurationTest.Count;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.annotation.PreDestroy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;

class HostLifecycleTest {
    @TempDir
    Path directory;

    /** A bean with a life cycle. */
    static class Phased implements SmartLifecycle {
        private final int phase;
        private volatile boolean isRunning;
        Runnable atStart = () -> {};
        Runnable atStop = () -> {};

        Phased(int phase) {
            this.phase = phase;
        }

        @Override
        public void start() {
            atStart.run();
            isRunning = true;
        }

        @Override
        public void stop() {
            atStop.run();
            isRunning = false;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }

        @Override
        public int getPhase() {
            return phase;
        }
    }

    /** Publishes, for each command, whether its connection runs. */
    record Publishing(Phased connection, ApplicationEventPublisher events)
            implements
                MemoryState<Long> {
        @Override
        public Long apply(Bytes command) {
            events.publishEvent(connection.isRunning());
            return 0L;
        }

        @Override
        public Bytes save() {
            return Bytes.EMPTY;
        }

        @Override
        public void load(Bytes saved) {}
    }

    static final class Listener {
        final List<Boolean> heard = new CopyOnWriteArrayList<>();

        @EventListener
        void applied(Boolean isConnected) {
            heard.add(isConnected);
        }
    }

    private ApplicationContextRunner member() {
        return JangadaAutoConfigurationTest.member(directory);
    }

    private static Object propose(RaftNode<?> node) {
        ProposalResult<?> result = node.propose(Bytes.utf8("+")).join();
        return result instanceof ProposalResult.Applied<?> applied ? applied.result() : result;
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, SmartLifecycle.DEFAULT_PHASE})
    void theGroupRunsOnlyWhileTheBeansOfItsStateRun(int phase) {
        Phased connection = new Phased(phase);
        List<Boolean> stopped = new ArrayList<>();
        var application = member().withBean(Phased.class, () -> connection)
                .withBean(Publishing.class).withBean(Listener.class);
        connection.atStart = () -> assertThat(directory).isEmptyDirectory();
        application.run(context -> propose(context.getBean(RaftNode.class)));
        connection.atStart = () -> {};

        application.run(context -> {
            RaftNode<?> node = context.getBean(RaftNode.class);
            connection.atStop = () -> stopped.add(node.status().stopped());
            propose(node);
            assertThat(context.getBean(Listener.class).heard).containsExactly(true, true);
        });

        assertThat(stopped).containsExactly(true);
    }

    /** Its save lasts longer than {@link RaftHost#close} waits, unless Spring closes the bean. */
    static final class SlowDatabase implements DirectoryState<Long>, AutoCloseable {
        final CountDownLatch saving = new CountDownLatch(1);
        final CountDownLatch closed = new CountDownLatch(1);
        volatile boolean hasSavedWhileOpen;

        @Override
        public Long apply(Bytes command) {
            return 0L;
        }

        @Override
        public void save(Path into) throws Exception {
            saving.countDown();
            hasSavedWhileOpen = !closed.await(12, TimeUnit.SECONDS);
            Files.writeString(into.resolve("rows"), "rows");
        }

        @Override
        public void load(Path from) {}

        @Override
        public boolean hasData() {
            return false;
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }

    static final class SlowApplication {
        @Bean
        StateMachine<Long> machine(SlowDatabase database) {
            return new DirectoryStateMachine<>(database);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theStatesBeanStaysOpenDuringASave(boolean isInterrupted) {
        SlowDatabase database = new SlowDatabase();
        Phased consumer = new Phased(SmartLifecycle.DEFAULT_PHASE);
        if (isInterrupted) {
            consumer.atStop = () -> Thread.currentThread().interrupt();
        }

        member().withBean(SlowDatabase.class, () -> database).withBean(Phased.class, () -> consumer)
                .withUserConfiguration(SlowApplication.class).run(context -> {
                    RaftNode<?> node = context.getBean(RaftNode.class);
                    propose(node);
                    var _ = node.takeSnapshot();
                    database.saving.await();
                });

        assertThat(Thread.interrupted()).isEqualTo(isInterrupted);
        assertThat(database.closed.getCount()).isZero();
        assertThat(database.hasSavedWhileOpen).isTrue();
    }

    /** Starts its own group, and closes its database. */
    static final class Shards implements AutoCloseable {
        final SlowDatabase database = new SlowDatabase();
        final RaftNode<Long> node;

        Shards(RaftHost host) throws IOException {
            node = host.start(secondGroup(host), new DirectoryStateMachine<>(database));
        }

        @Override
        public void close() {
            database.close();
        }
    }

    private static GroupConfig secondGroup(RaftHost host) {
        return GroupConfig.builder(2, GroupStart.NEW,
                List.of(Member.of(host.memberId(), "127.0.0.1:0"))).build();
    }

    @Test
    void aBeanThatStartsAGroupClosesItsDatabaseAfterASave() {
        List<SlowDatabase> databases = new ArrayList<>();

        member().withBean(Shards.class).run(context -> {
            Shards shards = context.getBean(Shards.class);
            databases.add(shards.database);
            propose(shards.node);
            var _ = shards.node.takeSnapshot();
            shards.database.saving.await();
        });

        assertThat(databases.get(0).closed.getCount()).isZero();
        assertThat(databases.get(0).hasSavedWhileOpen).isTrue();
    }

    /** Starts a second group. Spring makes its database depend on the host, like a user. */
    static class ShardConfiguration {
        final RaftHost host;
        private final List<Boolean> stopped;

        ShardConfiguration(RaftHost host, List<Boolean> stopped) {
            this.host = host;
            this.stopped = stopped;
        }

        @Bean
        HostUser database() {
            return new HostUser(host, stopped);
        }

        @Bean
        Object shard(HostUser database) throws IOException {
            return List.of(start());
        }

        RaftNode<Long> start() throws IOException {
            return host.start(secondGroup(host), new MemoryStateMachine<>(new Count()));
        }
    }

    static final class DeclaredShardConfiguration extends ShardConfiguration {
        DeclaredShardConfiguration(RaftHost host, List<Boolean> stopped) {
            super(host, stopped);
        }

        @Bean
        @Override
        RaftNode<Long> shard(HostUser database) throws IOException {
            return start();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void theMemberWaitsForALateUserOnlyIfAllNodesAreBeans(boolean isDeclared,
            boolean failsToStart) {
        List<Boolean> ofDatabase = new ArrayList<>();
        List<Boolean> ofUser = new ArrayList<>();
        Class<?> shards = isDeclared ? DeclaredShardConfiguration.class : ShardConfiguration.class;

        // The starter runs no group if the application declares a node.
        (isDeclared ? member() : member().withBean(Count.class)).withInitializer(context -> {
            ((GenericApplicationContext) context).registerBean(shards, ofDatabase);
            ((GenericApplicationContext) context).registerBean(NodeUser.class, ofUser);
            failIf(failsToStart, context);
        }).run(context -> assertThat(context.getStartupFailure() != null).isEqualTo(failsToStart));

        assertThat(ofDatabase).containsExactly(true);
        assertThat(ofUser).containsExactly(!isDeclared);
    }

    private static void failIf(boolean failsToStart, ConfigurableApplicationContext context) {
        context.addApplicationListener(event -> {
            if (failsToStart && event instanceof ContextRefreshedEvent) {
                throw new IllegalStateException("a listener has failed");
            }
        });
    }

    /** Spring records no dependency for the state's database, but one of the database on the host. */
    record OptionalConfiguration(RaftHost host, List<Boolean> stopped) {
        @Bean
        HostUser database() {
            return new HostUser(host, stopped);
        }

        @Bean
        Count count(Optional<HostUser> database) {
            return new Count();
        }
    }

    @Test
    void aBeanThatOnlyDependsOnTheHostIsDestroyedAfterTheMemberHasStopped() {
        List<Boolean> ofDatabase = new ArrayList<>();
        List<Boolean> ofUser = new ArrayList<>();

        member().withInitializer(context -> {
            ((GenericApplicationContext) context).registerBean(NodeUser.class, ofUser);
            ((GenericApplicationContext) context).registerBean(OptionalConfiguration.class,
                    ofDatabase);
        }).run(context -> assertThat(context).hasNotFailed());

        assertThat(ofUser).containsExactly(false);
        assertThat(ofDatabase).containsExactly(true);
    }

    static final class StoredApplication {
        @Bean
        Count count(Phased storage) {
            return new Count();
        }
    }

    @Test
    void aLateUserDoesNotKeepTheMemberRunningBeyondItsStorage() {
        Phased storage = new Phased(0);
        List<Boolean> stopped = new ArrayList<>();

        member().withBean(Phased.class, () -> storage)
                .withUserConfiguration(StoredApplication.class)
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean(NodeUser.class, new ArrayList<Boolean>()))
                .run(context -> storage.atStop = new HostUser(context.getBean(RaftHost.class),
                        stopped)::close);

        assertThat(stopped).containsExactly(true);
    }

    /** Knows only the host. */
    static final class HostUser implements AutoCloseable {
        private final RaftHost host;
        private final List<Boolean> stopped;

        HostUser(RaftHost host, List<Boolean> stopped) {
            this.host = host;
            this.stopped = stopped;
        }

        @Override
        public void close() {
            stopped.add(host.startedGroups().stream().flatMap(group -> host.node(group).stream())
                    .allMatch(node -> node.status().stopped()));
        }
    }

    record NodeUser(RaftNode<?> node, List<Boolean> stopped) implements AutoCloseable {
        @Override
        public void close() {
            stopped.add(node.status().stopped());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aUserOfTheNodeIsDestroyedWhileTheMemberRuns(boolean failsToStart) {
        List<Boolean> stopped = new ArrayList<>();

        member().withBean(Count.class).withInitializer(context -> {
            ((GenericApplicationContext) context).registerBean(NodeUser.class, stopped);
            failIf(failsToStart, context);
        }).run(context -> assertThat(context.getStartupFailure() != null).isEqualTo(failsToStart));

        assertThat(stopped).containsExactly(false);
    }

    /* The host waits for the observer, so the observer must not wait for the host. */
    @Test
    void anObserverMayCloseTheContext() {
        member().withBean(Phased.class, () -> new Phased(0)).withBean(Publishing.class)
                .run(context -> {
                    RaftNode<?> node = context.getBean(RaftNode.class);
                    propose(node);
                    CountDownLatch closed = new CountDownLatch(1);
                    node.addObserver(new RaftObserver() {
                        @Override
                        public void stopped(Optional<Throwable> failure) {
                            context.close();
                            closed.countDown();
                        }
                    });

                    var _ = node.stop();

                    assertThat(closed.await(2, TimeUnit.MINUTES)).isTrue();
                });
    }

    /** Exits from an observer, which then waits for Spring's shutdown hook. */
    static final class ExitingApplication {
        static final int EXIT_CODE = 7;

        public static void main(String[] arguments) {
            var application = JangadaAutoConfigurationTest.member(Path.of(arguments[0]))
                    .withBean(Phased.class, () -> new Phased(0)).withBean(Publishing.class);
            application.run(context -> {
                context.registerShutdownHook();
                RaftNode<?> node = context.getBean(RaftNode.class);
                node.addObserver(new RaftObserver() {
                    @Override
                    public void stopped(Optional<Throwable> failure) {
                        System.exit(EXIT_CODE);
                    }
                });
                var _ = node.stop();
                new CountDownLatch(1).await();
            });
        }
    }

    @Test
    @Tag("slow")
    void anObserverMayExitTheJvm() throws Exception {
        Path log = directory.resolve("log");
        Process application = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
                ExitingApplication.class.getName(), directory.resolve("data").toString())
                .redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(application.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(application.exitValue()).as(Files.readString(log))
                    .isEqualTo(ExitingApplication.EXIT_CODE);
        } finally {
            application.destroyForcibly();
        }
    }

    record Sender(RaftNode<Long> node) {}

    /** Uses the node through another bean, in a phase before the member's. */
    static final class Consumer extends Phased {
        Consumer(Sender sender) {
            super(0);
            atStart = () -> propose(sender.node());
            atStop = atStart;
        }
    }

    record Annotated(Sender sender) {
        @PreDestroy
        void leave() {
            propose(sender.node());
        }
    }

    public record Inferred(Sender sender) {
        public void shutdown() {
            propose(sender.node());
        }
    }

    static final class WithInferred {
        @Bean
        Inferred inferred(Sender sender) {
            return new Inferred(sender);
        }
    }

    record Impatient(RaftNode<Long> node) {
        Impatient {
            propose(node);
        }
    }

    @ParameterizedTest
    @CsvSource({"Consumer, 2", "Annotated, 1", "WithInferred, 1", "Impatient, 1"})
    void aBeanMayProposeWhileItStartsOrEnds(String user, long commands) throws Exception {
        var application = member().withBean(Count.class).withBean(Sender.class);
        application.withBean(Class.forName(getClass().getName() + "$" + user))
                .run(context -> assertThat(context).hasNotFailed());

        application.run(context -> assertThat(propose(context.getBean(RaftNode.class)))
                .isEqualTo(commands + 1));
    }

    @Test
    void aLazyBeanMayProposeWhileItStops() {
        List<Object> results = new ArrayList<>();

        member().withBean(Count.class).withBean(Sender.class).withBean(LateConsumer.class)
                .withInitializer(context -> context.addBeanFactoryPostProcessor(
                        new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> {
                    LateConsumer consumer = context.getBean(LateConsumer.class);
                    consumer.atStop = () -> results.add(propose(consumer.sender.node()));
                    propose(consumer.sender.node());
                });

        assertThat(results).containsExactly(2L);
    }

    record LazyShard(RaftHost host, int phase) {
        @Bean
        Phased storage() {
            return new Phased(phase);
        }

        @Bean
        RaftNode<Long> node(Phased storage) throws IOException {
            return host.start(secondGroup(host), new MemoryStateMachine<>(new Count()));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, SmartLifecycle.DEFAULT_PHASE})
    void theStorageOfALazyNodeStopsAfterTheMember(int phase) {
        List<Boolean> stopped = new ArrayList<>();

        member().withInitializer(context -> {
            ((GenericApplicationContext) context).registerBean(LazyShard.class, phase);
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
        }).run(context -> context.getBean(Phased.class).atStop = new NodeUser(
                context.getBean(RaftNode.class), stopped)::close);

        assertThat(stopped).containsExactly(true);
    }

    static final class LateConsumer extends Phased {
        final Sender sender;

        LateConsumer(Sender sender) {
            super(0);
            this.sender = sender;
        }
    }

    /** Starts a group of its own, and observes it. */
    static final class OwnGroup {
        final CompletableFuture<Long> leader = new CompletableFuture<>();

        OwnGroup(RaftHost host) throws IOException {
            host.start(secondGroup(host),
                    new MemoryStateMachine<>(new Count())).addObserver(new RaftObserver() {
                        @Override
                        public void leaderChanged(long id, long term) {
                            leader.complete(id);
                        }
                    });
        }
    }

    @Test
    void groupsObserversAndMetersWaitForTheStart() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        Phased unrelated = new Phased(0);
        unrelated.atStart = () -> {
            meters.getMetersAsString();
            assertThat(directory).isEmptyDirectory();
        };
        member().withBean(Count.class).withBean(OwnGroup.class)
                .withBean(SimpleMeterRegistry.class, () -> meters)
                .withBean(Phased.class, () -> unrelated)
                .run(context -> assertThat(context.getBean(OwnGroup.class).leader.get())
                        .isEqualTo(1));
    }

    @Test
    void theMemberOutlivesAStopOfTheContext() {
        member().withBean(Count.class).run(context -> {
            context.stop();
            context.start();

            assertThat(propose(context.getBean(RaftNode.class))).isEqualTo(1L);
        });
    }

    @Test
    void aTakenPortFailsTheStart() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            member().withBean(Count.class).withPropertyValues("jangada.members.1=" + address)
                    .run(context -> assertThat(context).getFailure().cause()
                            .hasMessageContaining(address));
        }
    }
}
