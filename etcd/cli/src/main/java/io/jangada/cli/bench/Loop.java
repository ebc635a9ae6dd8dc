// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

/** Sends requests from {@link #start} to {@link #stop}. */
interface Loop extends AutoCloseable {
    void start();

    /** Stops sending new requests. */
    void stop();

    /** The number of requests without an answer. */
    long inFlight();

    /** Gives up the requests that are due, and not sent yet. */
    @Override
    void close();
}
