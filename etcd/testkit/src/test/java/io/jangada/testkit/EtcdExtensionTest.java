// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Lets JUnit run the static classes below, and looks at the clusters that their tests have seen. */
@Tag("thorough")
class EtcdExtensionTest {
    private static final List<EtcdCluster> SEEN = new CopyOnWriteArrayList<>();
    private static final EtcdExtension FOR_RUN = EtcdExtension.forWholeRun(EtcdCluster.builder());
    private static final CyclicBarrier BOTH = new CyclicBarrier(2);
    private static final Semaphore ENDED_CLASSES = new Semaphore(0);
    private static final Map<String, String> PARALLEL = Map.of(
            "junit.jupiter.execution.parallel.enabled", "true",
            "junit.jupiter.execution.parallel.mode.default", "concurrent",
            "junit.jupiter.execution.parallel.config.strategy", "fixed",
            "junit.jupiter.execution.parallel.config.fixed.parallelism", "4");

    private static void see(EtcdExtension etcd) {
        assertThat(etcd.cluster().members()).allMatch(EtcdMember::isRunning);
        SEEN.add(etcd.cluster());
    }

    /** Returns the number of clusters. All tests must pass, and no cluster may stay. */
    private static int clustersOf(Map<String, String> settings, int tests, Class<?>... classes) {
        SEEN.clear();
        ENDED_CLASSES.drainPermits();
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClasses(classes))
                .configurationParameters(settings).build(), results, new TestExecutionListener() {
                    @Override
                    public void executionFinished(TestIdentifier ended,
                            TestExecutionResult result) {
                        ENDED_CLASSES.release(ended.isContainer() ? 1 : 0);
                    }
                });
        assertThat(results.getSummary().getFailures()).map(failure -> failure.getException())
                .isEmpty();
        assertThat(SEEN).hasSize(tests).flatMap(EtcdCluster::members)
                .noneMatch(EtcdMember::isRunning);
        return Set.copyOf(SEEN).size();
    }

    @ParameterizedTest
    @ValueSource(strings = {"per_method", "per_class"})
    void theFieldDecidesWithEveryLifeCycle(String lifeCycle) {
        var settings = Map.of("junit.jupiter.testinstance.lifecycle.default", lifeCycle);

        assertThat(clustersOf(settings, 6, InInstanceField.class)).isEqualTo(6);
        assertThat(clustersOf(settings, 6, InStaticField.class)).isEqualTo(1);
    }

    abstract static class WithNestedClasses {
        abstract EtcdExtension etcd();

        @RepeatedTest(2)
        void outer() {
            see(etcd());
            etcd().cluster().members().get(0).stop();
        }

        @Nested
        @TestInstance(TestInstance.Lifecycle.PER_CLASS)
        class PerClass {
            @RepeatedTest(2)
            void inner() {
                see(etcd());
            }
        }

        @Nested
        @TestInstance(TestInstance.Lifecycle.PER_METHOD)
        class PerMethod {
            @RepeatedTest(2)
            void inner() {
                see(etcd());
            }
        }
    }

    static class InInstanceField extends WithNestedClasses {
        @RegisterExtension
        private final EtcdExtension etcd = EtcdExtension.of(1);

        @Override
        EtcdExtension etcd() {
            return etcd;
        }
    }

    static class InStaticField extends WithNestedClasses {
        @RegisterExtension
        static final EtcdExtension ETCD = EtcdExtension.of(1);

        @Override
        EtcdExtension etcd() {
            return ETCD;
        }
    }

    @Test
    void parallelTestsOfOneInstanceHaveTheirOwnClusters() {
        assertThat(clustersOf(PARALLEL, 2, OneInstance.class)).isEqualTo(2);
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @Execution(ExecutionMode.CONCURRENT)
    static class OneInstance {
        @RegisterExtension
        final EtcdExtension etcd = EtcdExtension.of(1);

        @RepeatedTest(2)
        void sees() throws Exception {
            BOTH.await(1, TimeUnit.MINUTES);
            see(etcd);
            assertThatThrownBy(CompletableFuture.supplyAsync(etcd::cluster,
                    task -> new Thread(task).start())::join)
                    .hasMessageContaining("2 tests are running");
            BOTH.await(1, TimeUnit.MINUTES);
        }
    }

    @Test
    void aParallelClassNeitherClosesNorRepairsTheClusterOfAnother() {
        assertThat(clustersOf(PARALLEL, 2, EndsFirst.class, EndsLast.class)).isEqualTo(1);
    }

    abstract static class Base {
        @RegisterExtension
        static final EtcdExtension ETCD = EtcdExtension.of(1);

        @BeforeEach
        void meet() throws Exception {
            see(ETCD);
            BOTH.await(1, TimeUnit.MINUTES);
        }
    }

    static class EndsFirst extends Base {
        @Test
        void waitsForTheFault() throws Exception {
            BOTH.await(1, TimeUnit.MINUTES);
        }
    }

    static class EndsLast extends Base {
        @Test
        void keepsItsFault() throws Exception {
            ETCD.cluster().members().get(0).stop();
            BOTH.await(1, TimeUnit.MINUTES);
            ENDED_CLASSES.acquire();

            assertThat(ETCD.cluster().members()).noneMatch(EtcdMember::isRunning);
        }
    }

    @Test
    void aWholeRunHasOneCluster() {
        assertThat(clustersOf(Map.of(), 2, OfRun.class, AlsoOfRun.class)).isEqualTo(1);
        assertThat(clustersOf(PARALLEL, 2, OfRun.class, AlsoOfRun.class)).isEqualTo(1);
    }

    static class OfRun {
        @RegisterExtension
        static final EtcdExtension ETCD = FOR_RUN;

        @Test
        void sees() {
            see(ETCD);
        }
    }

    static class AlsoOfRun {
        @RegisterExtension
        final EtcdExtension etcd = FOR_RUN;

        @Test
        void sees() {
            see(etcd);
        }
    }
}
