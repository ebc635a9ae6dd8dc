// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import io.jangada.server.StartException;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A cluster that runs as long as a test class or a test run holds it. Holders and tests have JUnit's unique IDs. Thread-safe: one lock, so
 * that tests wait while the cluster starts or is repaired.
 */
final class SharedCluster {
    private final EtcdCluster.Builder builder;
    private final Set<String> holders = new HashSet<>();
    private final Set<String> tests = new HashSet<>();
    private @Nullable EtcdCluster cluster;

    SharedCluster(EtcdCluster.Builder builder) {
        this.builder = builder;
    }

    /** Starts the cluster, unless it runs. Returns whether the holder is new. */
    synchronized boolean hold(String holder) throws IOException, StartException {
        if (cluster == null) {
            cluster = builder.start();
        }
        return holders.add(holder);
    }

    synchronized boolean isHeldBy(String holder) {
        return holders.contains(holder);
    }

    synchronized Optional<EtcdCluster> running() {
        return Optional.ofNullable(cluster);
    }

    synchronized void testBegins(String test) {
        tests.add(test);
    }

    /** Repairs the cluster, unless another test runs: that test may rely on a fault that it has made. */
    synchronized void testEnds(String test) throws StartException {
        if (tests.remove(test) && tests.isEmpty() && cluster != null) {
            cluster.heal();
            cluster.startAll();
            cluster.awaitReady();
        }
    }

    /** Closes the cluster if this was its last holder. */
    synchronized void release(String holder) {
        if (holders.remove(holder) && holders.isEmpty()) {
            Optional<EtcdCluster> last = running();
            cluster = null;
            last.ifPresent(EtcdCluster::close);
        }
    }
}
