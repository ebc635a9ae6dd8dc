// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import io.jangada.network.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Compares addresses by their targets instead of their names: one part of the configuration may have a member's host name, another one its
 * IP address (etcd: netutil.URLStringsEqual). Blocks while it looks up names.
 */
public final class SamePlaces {
    /** For names that may appear soon, such as those of starting containers (etcd: advertiseMatchesCluster). */
    public static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private SamePlaces() {}

    /**
     * Whether the two collections have the same targets, each the same number of times.
     *
     * @param patience how long the look-up of an unknown name is repeated
     */
    public static boolean lead(Collection<HostPort> some, Collection<HostPort> others,
            Duration patience) {
        long end = System.nanoTime() + patience.toNanos();
        List<HostPort> left = new ArrayList<>(others);
        List<HostPort> named = new ArrayList<>();
        for (HostPort one : some) {
            if (!left.remove(one)) {
                named.add(one);
            }
        }
        if (named.size() != left.size()) {
            return false;
        }
        for (HostPort one : named) {
            Optional<HostPort> same = left.stream().filter(
                    other -> other.port() == one.port()
                            && !Collections.disjoint(lookUp(one, end), lookUp(other, end)))
                    .findFirst();
            if (same.isEmpty()) {
                return false;
            }
            left.remove(same.get());
        }
        return true;
    }

    /** Whether the system can resolve the host name in {@code at}. */
    public static boolean isKnown(HostPort at) {
        return !lookUp(at, System.nanoTime()).isEmpty();
    }

    private static Set<InetAddress> lookUp(HostPort at, long endNanos) {
        if (at.socket().isPresent()) {
            return Set.of();
        }
        while (true) {
            try {
                return Set.copyOf(List.of(InetAddress.getAllByName(at.host())));
            } catch (UnknownHostException _) {
                if (System.nanoTime() - endNanos >= 0) {
                    return Set.of();
                }
                var _ = new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, PAUSE.toMillis(), TimeUnit.MILLISECONDS).join();
            }
        }
    }
}
