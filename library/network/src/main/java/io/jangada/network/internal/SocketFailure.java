// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import java.io.FileNotFoundException;
import java.net.NoRouteToHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.util.regex.Pattern;

/** Describes the failure of a connection for an operator. Pure. */
public final class SocketFailure {
    /** The native transport puts this before the system's text (Netty: Errors.NativeIoException). */
    private static final Pattern NATIVE_CALL = Pattern
            .compile("^[\\w:]+\\(\\.\\.\\) failed( with error\\(-?\\d+\\))?: ");

    private SocketFailure() {}

    /**
     * The system's reason. Netty wraps it in exceptions that say less, and its native transport gives some errors only a type (Netty:
     * Errors.newConnectException0).
     */
    public static String reason(Throwable failure) {
        Throwable first = failure;
        while (first.getCause() != null) {
            first = first.getCause();
        }
        String message = first.getMessage();
        if (message != null) {
            return NATIVE_CALL.matcher(message).replaceFirst("");
        }
        return switch (first) {
            case NoRouteToHostException ignored -> "no route to host";
            case FileNotFoundException ignored -> "no such file";
            case UnresolvedAddressException ignored -> "no such host";
            case ClosedChannelException ignored -> "the connection is closed";
            default -> first.getClass().getSimpleName();
        };
    }
}
