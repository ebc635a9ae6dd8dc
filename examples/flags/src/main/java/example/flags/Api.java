// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.flags;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;

/** The HTTP API. Each request has a virtual thread, so it may wait for its result. */
final class Api implements HttpHandler {
    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(30);

    private final RaftNode<Boolean> node;
    private final Flags flags;

    private record Answer(int status, String text) {}

    Api(RaftNode<Boolean> node, Flags flags) {
        this.node = node;
        this.flags = flags;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Answer answer;
            try {
                answer = route(exchange.getRequestMethod(), exchange.getRequestURI());
            } catch (IllegalArgumentException mistake) {
                answer = new Answer(400, mistake.getMessage());
            }
            byte[] body = (answer.text() + "\n").getBytes(UTF_8);
            exchange.sendResponseHeaders(answer.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Answer route(String method, URI uri) {
        Options query = Options.of(uri.getQuery() == null ? new String[0] : uri.getQuery().split("&"));
        String path = uri.getPath();
        return switch (method + " " + path) {
            case "POST /on" -> write(new Change(Change.Kind.ON, query.text("flag")));
            case "POST /off" -> write(new Change(Change.Kind.OFF, query.text("flag")));
            case "POST /toggle" -> write(new Change(Change.Kind.TOGGLE, query.text("flag")));
            case "GET /value" -> read(query.text("flag"), consistency(query));
            case "POST /replace" -> replace(query.number("dead"),
                    Member.of(query.number("id"), query.text("address")));
            case "GET /status" -> status();
            default -> new Answer(404, "no route for " + method + " " + path);
        };
    }

    private Answer write(Change change) {
        return switch (node.propose(change.encode(), change.kind().version).join()) {
            case ProposalResult.Applied<Boolean> applied ->
                value(applied.result(), applied.id().index());
            case ProposalResult.Refused<Boolean> refused ->
                new Answer(503, "not applied: " + refused.reason());
            case ProposalResult.Unknown<Boolean> unknown ->
                new Answer(504, "may have been applied: " + unknown.cause());
        };
    }

    private static Consistency consistency(Options query) {
        if (query.has("after")) {
            return Consistency.atLeast(query.number("after"));
        }
        if (query.has("within")) {
            return Consistency.within(Duration.ofMillis(query.number("within")));
        }
        return Consistency.LINEARIZABLE;
    }

    private Answer read(String flag, Consistency how) {
        QueryResult<Boolean> result = node.<Boolean>read(how, () -> flags.isOn(flag)).join();
        return switch (result) {
            case QueryResult.Answered<Boolean> answered -> value(answered.value(), answered.index());
            case QueryResult.Refused<Boolean> refused ->
                new Answer(503, "not read: " + refused.reason());
        };
    }

    private static Answer value(boolean isOn, long index) {
        return new Answer(200, (isOn ? "on" : "off") + " index=" + index);
    }

    private Answer replace(long dead, Member member) {
        return switch (node.membership().replace(dead, member, CATCH_UP_MAX).join()) {
            case ChangeResult.Done done -> new Answer(200, "voters=" + done.confState().voters());
            case ChangeResult.Refused refused -> new Answer(503,
                    "not changed: " + refused.explanation() + "; leader=" + refused.leader());
            case ChangeResult.Unknown unknown ->
                new Answer(504, "may have been changed: " + unknown.cause());
        };
    }

    private Answer status() {
        RaftStatus status = node.status();
        return new Answer(200, "leader=" + status.leader() + " log=" + status.firstIndex() + ".."
                + status.last().index() + " voters=" + status.confState().voters());
    }
}
