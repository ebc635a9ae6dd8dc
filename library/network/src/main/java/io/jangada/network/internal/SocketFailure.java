// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import io.netty.handler.codec.CodecException;
import io.netty.handler.timeout.TimeoutException;
import java.io.FileNotFoundException;
import java.io.IOException;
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

    /** Whether {@code failure} shows a bug, a missing class or a lack of memory, and not a fault of the network or of the other end. */
    public static boolean isUnexpected(Throwable failure) {
        boolean isIo = false;
        Throwable first = failure;
        for (Throwable next = failure; next != null; next = next.getCause()) {
            if (next instanceof Error) {
                return true;
            }
            isIo |= next instanceof IOException;
            first = next;
        }
        return !isIo && first instanceof RuntimeException && !(first instanceof CodecException)
                && !(first instanceof TimeoutException);
    }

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
            case NoRouteToHostException _ -> "no route to host";
            case FileNotFoundException _ -> "no such file";
            case UnresolvedAddressException _ -> "no such host";
            case ClosedChannelException _ -> "the connection is closed";
            default -> first.getClass().getSimpleName();
        };
    }
}
