// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import io.grpc.Metadata;
import io.grpc.Status;

/**
 * The times that a member records while it serves one request, for the request's timeline. The call's context carries them. The threads that serve
 * the request write them, one after the other.
 *
 * <p>If the client wants a timeline, the trace exists from the start. For other requests it is made only if the request turns out to be
 * slow.
 */
public final class RequestTrace {
    /** A header that asks for the call's timeline. */
    public static final Metadata.Key<String> WANTED = Metadata.Key.of("jangada-trace",
            Metadata.ASCII_STRING_MARSHALLER);

    /** The trailer with the timeline: JSON in UTF-8, with the fields of {@link Trace}. */
    public static final Metadata.Key<byte[]> TIMELINE = Metadata.Key.of("jangada-trace-bin",
            Metadata.BINARY_BYTE_MARSHALLER);

    /** Stands for a missing trace, and always stays empty. */
    public static final RequestTrace NONE = new RequestTrace();

    /** How a request uses the consensus group. */
    public enum Way {
        /** The request does not use the group. */
        NONE,
        /** The request is a proposal. */
        PROPOSAL,
        /** The request is a linearizable read. */
        READ
    }

    private Way way = Way.NONE;
    private String user = "";
    private Moment begun = Moment.NEVER;
    private Moment ended = Moment.NEVER;
    private Moment answered = Moment.NEVER;
    private long index;
    private Status status = Status.OK;

    /** Creates an empty trace. */
    public RequestTrace() {}

    /** Records that the request of the user {@code by} is passed to the group. */
    public void begin(Way how, String by, Moment at) {
        if (this != NONE) {
            way = how;
            user = by;
            begun = at;
        }
    }

    /**
     * Records that the group has finished. {@code needed} is the index of the entry or the number of the read; it is 0 if the group failed.
     */
    public void end(long needed, Moment at) {
        index = needed;
        ended = at;
    }

    /** Records that the service has created the answer. */
    public void answer(Moment at) {
        answered = at;
    }

    /** Records that the call has ended with {@code how}. */
    public void close(Status how) {
        if (this != NONE) {
            status = how;
        }
    }

    Status status() {
        return status;
    }

    Way way() {
        return way;
    }

    String user() {
        return user;
    }

    Moment begun() {
        return begun;
    }

    Moment ended() {
        return ended;
    }

    Moment answered() {
        return answered;
    }

    long index() {
        return index;
    }
}
