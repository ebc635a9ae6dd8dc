// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import java.io.IOException;

/** Thrown if the member cannot listen on an address. The message has the address and the reason. */
public final class ListenException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient HostPort address;

    /**
     * An exception for {@code address}.
     *
     * @param reason such as "address already in use"
     */
    public ListenException(HostPort address, String reason, Throwable cause) {
        super("cannot listen on " + address + ": " + reason, cause);
        this.address = address;
    }

    /** The requested address. */
    public HostPort address() {
        return address;
    }
}
