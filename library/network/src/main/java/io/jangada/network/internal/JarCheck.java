// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import static java.util.Objects.requireNonNull;

import io.netty.handler.ssl.SslContextBuilder;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.security.CodeSource;

/**
 * Refuses a jar that is too old. The application chooses the version of each dependency, and the JVM links a call only when it first runs.
 * So without this check, a member would start, and fail hours later on one of its own threads. The check looks for methods and not at
 * versions, because repackaged jars have none. Any thread.
 */
public final class JarCheck {
    private static final String NETTY = "Netty 4.1.112";
    private static final String NETTY_BOM = "io.netty:netty-bom";

    private JarCheck() {}

    /** Refuses a Netty that is too old, as {@link #require} does. */
    public static void requireNetty() {
        require(NetUtil.class, "createInetAddressFromIpAddressString", NETTY, NETTY_BOM);
        require(SslContextBuilder.class, "endpointIdentificationAlgorithm", NETTY, NETTY_BOM);
    }

    /**
     * Refuses the jar of {@code type} unless that declares {@code method}. Does not initialize the type.
     *
     * @param needed the library's name and its oldest usable version
     * @param artifact the dependency or BOM whose version the user has to set
     * @throws IllegalStateException that names the jar and the needed version
     */
    public static void require(Class<?> type, String method, String needed, String artifact) {
        for (MethodModel present : classFile(type).methods()) {
            if (present.methodName().equalsString(method)) {
                return;
            }
        }
        throw tooOld(type, type.getName() + "." + method, needed, artifact);
    }

    /* Reflection would load each class in the signatures of all methods, and the AOT cache would keep those in memory. */
    private static ClassModel classFile(Class<?> type) {
        String path = "/" + type.getName().replace('.', '/') + ".class";
        try (InputStream in = requireNonNull(type.getResourceAsStream(path), path)) {
            return ClassFile.of().parse(in.readAllBytes());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(path, unreadable);
        }
    }

    /** The refusal of the jar of {@code type}, which lacks {@code missing}. The other parameters are those of {@link #require}. */
    public static IllegalStateException tooOld(Class<?> type, String missing, String needed,
            String artifact) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return new IllegalStateException((source == null ? "a jar" : source.getLocation())
                + " is too old: it does not have " + missing + ". Use " + needed
                + " or later: set the version of " + artifact + " in your build");
    }
}
