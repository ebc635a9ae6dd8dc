// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Releases an {@link HttpClient}'s connections at once. On Java 17, only the garbage collector can do that. */
public final class HttpClients {
    private HttpClients() {}

    /** Sends one request, and shuts {@code client} down. */
    public static HttpResponse<String> sendLast(HttpClient client, HttpRequest request)
            throws IOException, InterruptedException {
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        } finally {
            shutDown(client);
        }
    }

    public static void shutDown(HttpClient client) {
        try {
            if (Runtime.version().feature() >= 21) {
                HttpClient.class.getMethod("shutdownNow").invoke(client);
            }
        } catch (ReflectiveOperationException failed) {
            throw new LinkageError("cannot shut the client down", failed);
        }
    }
}
