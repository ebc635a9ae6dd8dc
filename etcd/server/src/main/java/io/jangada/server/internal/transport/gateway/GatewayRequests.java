// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.gateway;

import com.google.gson.JsonParseException;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusException;
import io.jangada.server.internal.methods.MethodTable;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import io.jangada.server.internal.transport.calls.LocalCall;
import io.jangada.server.internal.transport.exchange.RequestText;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a JSON call. Each one stays text until the service asks for it, and the ticket counts it meanwhile. If the method takes
 * several requests, a text may have several, one after the other. Belongs to the connection's loop.
 */
final class GatewayRequests implements LocalCall.Requests {
    /** Estimates for one JSON value: its objects in the parser's tree, and in the request. */
    private static final int TREE_VALUE_BYTES = 256;
    private static final int REQUEST_VALUE_BYTES = 48;
    /** An estimate of the objects of a text that waits. */
    private static final int TEXT_BYTES = 64;

    private final GatewayRoute route;
    private final Ticket ticket;
    private final Runnable onEmpty;
    private final Queue<RequestText.Complete> texts = new ArrayDeque<>(1);
    /** Reads the first text; null until the service asks for it. */
    private @Nullable JsonStreamParser values;
    private boolean hasLast;

    /** {@code onEmpty} runs whenever the service has taken all texts. */
    GatewayRequests(GatewayRoute route, Ticket ticket, Runnable onEmpty) {
        this.route = route;
        this.ticket = ticket;
        this.onEmpty = onEmpty;
    }

    /** Adds the client's next text. Drops a text that follows the last request. */
    void add(RequestText.Complete text) {
        ticket.hold(heldBytes(text));
        if (hasLast) {
            free(text);
        } else {
            texts.add(text);
            hasLast = !route.takesSeveral();
        }
    }

    /** The client has sent its last text. */
    void end() {
        hasLast = true;
    }

    boolean isEmpty() {
        return texts.isEmpty();
    }

    @Override
    public boolean areOver() {
        return hasLast && texts.isEmpty();
    }

    @Override
    public @Nullable Message take() throws StatusException {
        if (texts.isEmpty()) {
            return null;
        }
        try {
            Message request = route.takesSeveral() ? takeNext() : takeOnly();
            if (texts.isEmpty()) {
                onEmpty.run();
            }
            return request;
        } catch (InvalidProtocolBufferException | JsonParseException malformed) {
            throw Status.INVALID_ARGUMENT.withDescription(GatewayRoute.reason(malformed))
                    .asException();
        }
    }

    /* As with gRPC, only a call of KV keeps its turn. Other calls, such as a campaign, may last for ever. */
    private Message takeOnly() throws InvalidProtocolBufferException, StatusException {
        RequestText.Complete text = texts.remove();
        long valueCount = countValues(text);
        Message request = route.parse(text.text());
        long bytes = request.getSerializedSize() + valueCount * REQUEST_VALUE_BYTES;
        Turn turn = text.turn();
        if (turn != null && MethodTable.of(route.method()).isKv()) {
            turn.resize(bytes);
        } else {
            free(text);
            ticket.hold(bytes);
        }
        return request;
    }

    /* The service of a stream counts what it keeps of a request. */
    private @Nullable Message takeNext() throws InvalidProtocolBufferException, StatusException {
        while (!texts.isEmpty()) {
            if (values == null) {
                long _ = countValues(texts.element());
                values = new JsonStreamParser(texts.element().text());
            }
            if (values.hasNext()) {
                return route.parse(values.next().toString());
            }
            values = null;
            free(texts.remove());
        }
        return null;
    }

    /**
     * Adds the parser's tree to the turn of {@code text}, and returns an upper bound of its values. The tree of a text like
     * <code>[{},{}]</code> is many times larger than the text.
     *
     * @throws StatusException if the member has too little memory for the tree
     */
    private long countValues(RequestText.Complete text) throws StatusException {
        String json = text.text();
        long count = 0;
        for (char mark : new char[]{',', ';', '{', '['}) { // Gson also takes a semicolon between values.
            for (int at = json.indexOf(mark); at >= 0; at = json.indexOf(mark, at + 1)) {
                count++;
            }
        }
        long countMax = ticket.capacity(Lane.OPEN_CALLS) / TREE_VALUE_BYTES;
        if (count > countMax) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("etcdserver: request is too large: it has " + count
                            + " JSON values, but this member has memory for only " + countMax
                            + "; send a smaller request")
                    .asException();
        }
        Turn turn = text.turn();
        if (turn != null) {
            turn.resize((long) json.length() * RequestText.COPIES + count * TREE_VALUE_BYTES);
        }
        return count;
    }

    private void free(RequestText.Complete text) {
        ticket.hold(-heldBytes(text));
        Turn turn = text.turn();
        if (turn != null) {
            turn.end();
        }
    }

    private static long heldBytes(RequestText.Complete text) {
        return text.turn() == null ? TEXT_BYTES + (long) text.text().length() : 0;
    }
}
