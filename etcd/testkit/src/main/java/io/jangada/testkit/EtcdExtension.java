// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import io.jangada.server.StartException;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Provides a cluster for the tests of a JUnit class. In a static field with
 * {@code @RegisterExtension}, all tests of the class share one cluster. After each test, it heals
 * partitions and starts stopped members; keys stay. In an instance field, each test gets its own
 * cluster, with every life cycle of test instances. Thread-safe: classes and tests may run in
 * parallel.
 */
public final class EtcdExtension
        implements
            BeforeAllCallback,
            BeforeEachCallback,
            AfterEachCallback,
            AfterAllCallback {
    private final EtcdCluster.Builder builder;
    private final boolean isForRun;
    private final SharedCluster shared;
    /** The clusters of single tests, by the thread on which JUnit runs the test. */
    private final Map<Thread, EtcdCluster> own = new ConcurrentHashMap<>();

    private EtcdExtension(EtcdCluster.Builder builder, boolean isForRun) {
        this.builder = builder;
        this.isForRun = isForRun;
        shared = new SharedCluster(builder);
    }

    /**
     * A cluster of {@code members} members.
     *
     * @throws IllegalArgumentException if the number is not from 1 to 7
     */
    public static EtcdExtension of(int members) {
        return of(EtcdCluster.builder().members(members));
    }

    /** A cluster that {@code builder} starts. */
    public static EtcdExtension of(EtcdCluster.Builder builder) {
        return new EtcdExtension(builder, false);
    }

    /**
     * A single cluster for all classes of a test run. Keep the extension in a constant, and assign
     * it to a static field of each class, with {@code @RegisterExtension}. The cluster starts with
     * the first of these classes and stops at the end of the run.
     */
    public static EtcdExtension forWholeRun(EtcdCluster.Builder builder) {
        return new EtcdExtension(builder, true);
    }

    /**
     * The running cluster.
     *
     * @throws IllegalStateException if no test is running; or if several tests with their own
     *     clusters run, and the calling thread runs none of them
     */
    public EtcdCluster cluster() {
        return Optional.ofNullable(own.get(Thread.currentThread())).or(shared::running)
                .orElseGet(this::onlyCluster);
    }

    private EtcdCluster onlyCluster() {
        List<EtcdCluster> running = List.copyOf(own.values());
        if (running.isEmpty()) {
            throw new IllegalStateException("the cluster is available only while a test is running:"
                    + " is the field annotated with @RegisterExtension? For @BeforeAll and @AfterAll, it must be static");
        }
        if (running.size() > 1) {
            throw new IllegalStateException(running.size()
                    + " tests are running, each with its own cluster:"
                    + " call cluster() on the test's thread, and pass the result to other threads");
        }
        return running.getFirst();
    }

    /** The client URLs of all members. */
    public List<URI> endpoints() {
        return cluster().endpoints();
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, StartException {
        if (isForRun) {
            holdForRun(context.getRoot());
        } else if (!isInInstanceField(context)) {
            shared.hold(context.getUniqueId());
        }
    }

    /** With the life cycle PER_CLASS, JUnit calls {@link #beforeAll} for instance fields too, even for those of outer classes. */
    private boolean isInInstanceField(ExtensionContext context) {
        return context.getTestInstances().stream().flatMap(all -> all.getAllInstances().stream())
                .anyMatch(instance -> AnnotationSupport
                        .findAnnotatedFieldValues(instance, RegisterExtension.class).contains(this))
                || context.getParent().filter(this::isInInstanceField).isPresent();
    }

    private void holdForRun(ExtensionContext run) throws IOException, StartException {
        if (shared.hold(run.getUniqueId())) {
            run.getStore(ExtensionContext.Namespace.create(EtcdExtension.class)).put(this,
                    new EndOfRun(shared, run.getUniqueId()));
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException, StartException {
        if (isForRun) {
            holdForRun(context.getRoot());
        }
        if (isShared(context)) {
            shared.testBegins(context.getUniqueId());
        } else {
            own.put(Thread.currentThread(), builder.start());
        }
    }

    private boolean isShared(ExtensionContext context) {
        return shared.isHeldBy(context.getUniqueId())
                || context.getParent().filter(this::isShared).isPresent();
    }

    @Override
    public void afterEach(ExtensionContext context) throws StartException {
        Optional.ofNullable(own.remove(Thread.currentThread())).ifPresent(EtcdCluster::close);
        shared.testEnds(context.getUniqueId());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        shared.release(context.getUniqueId());
    }

    /** JUnit closes an {@link AutoCloseable} only since 5.13, and Spring Boot 3.5 has 5.12. */
    @SuppressWarnings("deprecation")
    private record EndOfRun(SharedCluster shared, String run)
            implements
                AutoCloseable,
                ExtensionContext.Store.CloseableResource {
        @Override
        public void close() {
            shared.release(run);
        }
    }
}
