// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

/**
 * The identity of a client: its user, else its certificate's common name, else its address. Immutable.
 *
 * @param text comes from the client, and may have any character and length
 */
public record ClientName(Kind kind, String text) {
    /** The source of a name. */
    public enum Kind {
        USER, CERTIFICATE, ADDRESS
    }
}
