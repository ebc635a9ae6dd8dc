// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.util.NetUtil;
import java.security.CodeSource;
import javax.net.ssl.KeyManager;

/**
 * Refuses a Netty that lacks what the library calls. Without this check, the first connection would fail on an event loop, and the caller
 * would see only a group without a leader. The check looks for methods and not at versions, because repackaged jars have none. Each method
 * throws an {@link IllegalStateException} that names the jar. Any thread.
 */
public final class NettyCheck {
    private NettyCheck() {}

    /** For connections between members. */
    public static void requireTcp() {
        require(NetUtil.class, "createInetAddressFromIpAddressString", String.class);
    }

    /** For TLS with certificates that are checked. */
    public static void requireTls() {
        requireTcp();
        require(SslContextBuilder.class, "keyManager", KeyManager.class);
    }

    /** For TLS that accepts every certificate. */
    public static void requireUncheckedTls() {
        require(SslContextBuilder.class, "endpointIdentificationAlgorithm", String.class);
    }

    /** For Unix domain sockets without epoll. */
    public static void requireNioDomainSockets() {
        String name = Channel.class.getPackageName() + ".socket.nio.NioDomainSocketChannel";
        try {
            Class.forName(name, false, Channel.class.getClassLoader());
        } catch (ClassNotFoundException missing) {
            throw unusable(Channel.class, name);
        }
    }

    private static void require(Class<?> type, String method, Class<?> parameter) {
        try {
            var unused = type.getMethod(method, parameter);
        } catch (NoSuchMethodException missing) {
            throw unusable(type, type.getSimpleName() + "." + method);
        }
    }

    private static IllegalStateException unusable(Class<?> inJar, String missing) {
        CodeSource source = inJar.getProtectionDomain().getCodeSource();
        return new IllegalStateException("the Netty in "
                + (source == null ? "this program" : source.getLocation())
                + " is too old: it does not have " + missing
                + ". Use Netty 4.2, or 4.1.135 or later: import io.netty:netty-bom into your build");
    }
}
