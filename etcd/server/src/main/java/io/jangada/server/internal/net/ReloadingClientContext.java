// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.net;

import io.jangada.network.internal.ReloadedFiles;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * A {@link ClientContext} that uses the current files for each new connection. The connection's event loop checks the files, so this suits
 * a command, but not the loops of a member. Thread-safe.
 */
public final class ReloadingClientContext extends SslContext {
    private final ReloadedFiles<SslContext> contexts;
    private final Consumer<String> onRefusal;

    /**
     * Reads the files, as {@link ClientContext#of} does.
     *
     * @param onRefusal learns why changed files are invalid; the former ones then stay in use
     */
    public ReloadingClientContext(String authority, String certificate, String key,
            boolean takesEveryone, Consumer<String> onRefusal) throws IOException {
        this.onRefusal = onRefusal;
        List<Path> files = Stream.of(authority, certificate, key).filter(name -> !name.isEmpty())
                .map(Path::of).toList();
        contexts = new ReloadedFiles<>(files,
                () -> ClientContext.of(authority, certificate, key, takesEveryone));
    }

    /** Checks the files, and returns the context of the last valid ones. Blocks. */
    public SslContext current() {
        contexts.check(() -> {}, onRefusal);
        return contexts.latest();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return current().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        return current().newEngine(allocator, host, port);
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public List<String> cipherSuites() {
        return contexts.latest().cipherSuites();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return contexts.latest().sessionContext();
    }

    @Override
    @SuppressWarnings("deprecation") // Netty requires this method, and gRPC calls it.
    public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return contexts.latest().applicationProtocolNegotiator();
    }
}
