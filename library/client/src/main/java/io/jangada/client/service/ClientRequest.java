// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import java.time.Instant;

/** A command or a query, as a {@link ClientHook} sees it. Immutable. */
public final class ClientRequest {
    private final Caller caller;
    private final long group;
    private final Bytes body;
    private final int version;
    private final Instant time;

    /** The service makes requests; use this constructor to test a hook. */
    public ClientRequest(Caller caller, long group, Bytes body, int version, Instant time) {
        this.caller = requireNonNull(caller, "caller");
        this.group = group;
        this.body = requireNonNull(body, "body");
        this.version = version;
        this.time = requireNonNull(time, "time");
    }

    /** Who has sent the request. */
    public Caller caller() {
        return caller;
    }

    /** The number of the group. */
    public long group() {
        return group;
    }

    /** The client's bytes. */
    public Bytes body() {
        return body;
    }

    /** The version of the program that the command needs, according to the client; 1 for a query. */
    public int version() {
        return version;
    }

    /** This host's time of day. Hosts differ, so the times in a log may go back a little. */
    public Instant time() {
        return time;
    }
}
