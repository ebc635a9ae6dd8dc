// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import static java.util.Objects.requireNonNull;

import io.jangada.network.HostPort;

/** Checks the arguments of public methods. Each check returns its value, or throws an {@link IllegalArgumentException}. */
public final class Arguments {
    private Arguments() {}

    /** Requires a value from {@code min} to {@code max}. */
    public static <T extends Comparable<T>> T within(String name, T value, T min, T max) {
        if (requireNonNull(value, name).compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", must be between " + min + " and " + max);
        }
        return value;
    }

    /** Requires an address for TCP. */
    public static HostPort tcp(HostPort address) {
        if (address.socket().isPresent()) {
            throw new IllegalArgumentException(
                    address + " is a Unix domain socket, but clients need TCP");
        }
        return address;
    }
}
