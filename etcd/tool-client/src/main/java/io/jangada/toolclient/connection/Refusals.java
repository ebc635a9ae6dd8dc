// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.jangada.toolclient.output.TerminalText;
import java.net.NoRouteToHostException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/** Converts errors of calls to the messages of etcd's client. */
public final class Refusals {
    /** The message for a request without an answer in time. */
    private static final String OUT_OF_TIME = "context deadline exceeded";

    private static final String OF_THE_SERVER = "etcdserver: ";

    private Refusals() {}

    /** The message for the user: the server's own, if there is one. It is one line. */
    public static String text(Status status) {
        return TerminalText.line(message(status));
    }

    private static String message(Status status) {
        String description = String.valueOf(status.getDescription());
        if (description.startsWith(OF_THE_SERVER)) {
            return description;
        }
        if (status.getCode() == Code.DEADLINE_EXCEEDED) {
            return OUT_OF_TIME;
        }
        Throwable cause = status.getCause();
        return "rpc error: code = " + name(status.getCode()) + " desc = " + description
                + (cause == null ? "" : ": " + text(cause));
    }

    /** Why a connection failed. Netty's native transport has no message for a missing route, and writes "null" before the address. */
    static String text(Throwable failure) {
        return failure instanceof NoRouteToHostException
                ? "no route to host"
                : Objects.requireNonNullElse(failure.getMessage(),
                        failure.getClass().getSimpleName());
    }

    /** Converts {@code FAILED_PRECONDITION} to {@code FailedPrecondition}. */
    private static String name(Code code) {
        return Arrays.stream(code.name().split("_", -1))
                .map(word -> word.charAt(0)
                        + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
    }
}
