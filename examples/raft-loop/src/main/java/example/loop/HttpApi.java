// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.jangada.raft.BasicStatus;
import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Turns HTTP requests into calls of the loop. README.md lists the requests. */
record HttpApi(RaftLoop loop) implements HttpHandler {
    private static final String KEY = "/keys/[\\w.-]{1,128}";
    private static final String MEMBER = Command.MEMBERS + Options.ID;
    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final int TIMEOUT_SECONDS = 5;

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Bytes body = Bytes.wrap(exchange.getRequestBody().readNBytes(VALUE_BYTES_MAX + 1));
            Response response = body.size() > VALUE_BYTES_MAX
                    ? Response.text(413, "the value exceeds " + VALUE_BYTES_MAX + " bytes")
                    : serve(exchange.getRequestMethod(), exchange.getRequestURI().getRawPath(),
                            body);
            exchange.getResponseHeaders().set("Content-Type", "text/plain");
            exchange.sendResponseHeaders(response.status(), 0);
            exchange.getResponseBody().write(response.body().toByteArray());
        }
    }

    private Response serve(String method, String path, Bytes body) {
        String request = method + " " + path;
        if (request.matches("PUT " + KEY)) {
            return await(loop.put(new Command(path, body)));
        }
        if (request.matches("GET " + KEY)) {
            return await(loop.get(new Command(path, Bytes.EMPTY)));
        }
        if (request.matches("PUT " + MEMBER)) {
            try { // Once it is in the log, a bad address would stop every member.
                Options.address(body.toUtf8());
            } catch (IllegalArgumentException bad) {
                return Response.text(400, String.valueOf(bad.getMessage()));
            }
            return await(loop.changeMember(new Command(path, body)));
        }
        if (request.matches("DELETE " + MEMBER)) {
            return await(loop.changeMember(new Command(path, Bytes.EMPTY)));
        }
        if (request.equals("GET /status")) {
            BasicStatus status = loop.node.status();
            return Response.text(200,
                    "leader=" + status.softState().leader() + " applied=" + status.applied());
        }
        return Response.text(400, "cannot " + request + ": use PUT or GET " + KEY
                + ", PUT or DELETE " + MEMBER + ", or GET /status");
    }

    private static Response await(CompletableFuture<Response> response) {
        return response.completeOnTimeout(Response.UNKNOWN, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
