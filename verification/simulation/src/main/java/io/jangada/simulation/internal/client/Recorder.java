// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.client;

import com.google.protobuf.Message;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.checker.history.Event;
import io.jangada.checker.history.HistoryBuilder;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.checker.history.WatchRecorder;
import io.jangada.checker.history.WatchRequest;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.kit.Stage;
import io.jangada.simulation.wire.EtcdWords;
import java.util.Set;
import java.util.function.Consumer;

/** Sends the checker's requests through the etcd API, and records them in a history. */
public final class Recorder {
    private final Stage stage;
    private final HistoryBuilder history;

    /** Adds to {@code history}. */
    public Recorder(Stage stage, HistoryBuilder history) {
        this.stage = stage;
        this.history = history;
    }

    /** Sends {@code request} once. */
    public void send(Client client, Request request, Consumer<Response> then) {
        long callNanos = stage.nanos();
        if (request instanceof Request.LeaseGrant grant) {
            allow(new Request.LeaseRevoke(grant.lease())); // Its expiry.
        }
        ApiRequest.of(request).send(client, reply -> {
            Response response = response(reply);
            add(client, callNanos, request, response);
            then.accept(response);
        });
    }

    /** Records an operation that ends now. */
    public void add(Client client, long callNanos, Request request, Response response) {
        history.add(client.id(), callNanos, stage.nanos(), request, response);
    }

    /** Records a write that a server may make from now on, such as the key of a lock. */
    public void allow(Request write) {
        history.addUnknown(0, stage.nanos(), write);
    }

    /** Records a watcher that begins now. */
    public WatchRecorder watch(Client client, KeyRange range, long startRevision, boolean prevKv,
            Set<Event.Kind> suppressed) {
        return history.watch(client.id(), stage.nanos(),
                new WatchRequest(range, startRevision, prevKv, suppressed));
    }

    /** Translates {@code reply} for the checker. */
    public static Response response(Reply<? extends Message> reply) {
        if (!reply.isOk()) {
            return reply.error().map(Recorder::failure).orElseGet(Response.Unknown::new);
        }
        Message message = reply.value();
        var header = (ResponseHeader) message
                .getField(message.getDescriptorForType().findFieldByName("header"));
        return EtcdWords.response(message, header.getRevision());
    }

    /** Returns the response for a server error: a refusal, or an unknown outcome. */
    public static Response failure(EtcdError error) {
        return switch (error) {
            case COMPACTED -> new Response.Refused(Response.Reason.COMPACTED);
            case FUTURE_REVISION -> new Response.Refused(Response.Reason.FUTURE_REVISION);
            case LEASE_NOT_FOUND -> new Response.Refused(Response.Reason.LEASE_NOT_FOUND);
            case LEASE_EXISTS -> new Response.Refused(Response.Reason.LEASE_EXISTS);
            default -> error.isRefusal()
                    ? new Response.Refused(Response.Reason.OTHER)
                    : new Response.Unknown();
        };
    }
}
