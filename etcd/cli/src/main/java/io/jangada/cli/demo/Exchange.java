// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import com.google.gson.JsonObject;
import io.jangada.server.internal.transport.calls.ConsoleHeaders;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;

/**
 * A request to the demo's console, and the way back. Each connection carries one request. Any thread may answer, once.
 *
 * @param channel the connection
 * @param request the request, whose content is on the heap and needs no release
 */
record Exchange(Channel channel, FullHttpRequest request) {

    /** The path, without the query. */
    String path() {
        return request.uri().split("\\?", 2)[0];
    }

    /** Sets the headers that each answer has. */
    static HttpHeaders prepare(HttpHeaders answer) {
        ConsoleHeaders.protect(answer);
        return answer.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    }

    void send(String type, byte[] content) {
        send(response(HttpResponseStatus.OK, type, content));
    }

    void send(JsonObject json) {
        send(response(HttpResponseStatus.OK, json));
    }

    /** Answers with an error, in the form of the JSON API. */
    void refuse(HttpResponseStatus status, String message) {
        var error = new JsonObject();
        error.addProperty("message", message);
        send(response(status, error));
    }

    void redirect(String path) {
        FullHttpResponse response = response(HttpResponseStatus.FOUND, "text/plain", new byte[0]);
        response.headers().set(HttpHeaderNames.LOCATION, path);
        send(response);
    }

    private static FullHttpResponse response(HttpResponseStatus status, JsonObject json) {
        return response(status, "application/json",
                json.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static FullHttpResponse response(HttpResponseStatus status, String type,
            byte[] content) {
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status,
                Unpooled.wrappedBuffer(content));
        prepare(response.headers()).set(HttpHeaderNames.CONTENT_TYPE, type)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, content.length);
        return response;
    }

    private void send(FullHttpResponse response) {
        var _ = channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }
}
