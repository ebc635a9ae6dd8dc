// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.RaftNode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The package-private methods of the API classes that the private API needs. If they were public, they would be API themselves.
 * {@link RaftHostBuilder} registers them when it is initialized, which precedes every host and group. Thread-safe.
 */
public record ApiAccess(Function<RaftNode<?>, RunningNode<?>> node,
        Function<RaftHost, OpenHost> host,
        BiConsumer<RaftHostBuilder, List<Path>> stateDirectories) {

    private static final AtomicReference<@Nullable ApiAccess> REGISTERED = new AtomicReference<>();

    public void register() {
        REGISTERED.set(this);
    }

    public static ApiAccess get() {
        return requireNonNull(REGISTERED.get());
    }
}
