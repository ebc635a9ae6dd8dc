// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.transport.calls.ClientChannel;
import io.jangada.server.internal.transport.calls.OpenCalls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.AttributeKey;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One request and its answer, from the request's headers until the socket has taken the last byte. The exchange has a ticket for that time.
 * The connection's Netty loop owns it, unless a method says otherwise.
 */
public final class HttpExchange {
    public static final String TEXT = "text/plain; charset=utf-8";
    public static final String JSON = "application/json";
    private static final String V3_BETA = "/v3beta/";
    private static final Pattern WHOLE_URL = Pattern
            .compile("(?i:https?)://(?:[^/?#@]*@)?([^/?#]*)(.*)", Pattern.DOTALL);
    private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
    /** An estimate of the objects of one header. */
    private static final int HEADER_BYTES = 128;
    private static final AttributeKey<Boolean> DRAINS = AttributeKey.valueOf(HttpExchange.class,
            "drains");

    private final HttpService http;
    private final HttpOutput output;
    private final HttpRequest request;
    private final HttpHeaders added;
    private final String path;
    private final Map<String, List<String>> parameters;
    private final Metadata metadata;
    private final Ticket ticket;
    private final RequestText body;
    private Runnable onClose = () -> {};
    private Runnable onRefusal = this::refuse;
    private boolean hasArrived;
    private boolean hasBegun;
    private boolean over;
    private boolean isClosed;
    private boolean isAwaited = true;
    private boolean keepsAlive;

    /** Opens the exchange for the headers of {@code request}. {@code output} must {@link #close} it. */
    public HttpExchange(HttpService http, HttpOutput output, HttpRequest request) {
        this.http = http;
        this.output = output;
        this.request = request;
        this.added = http.access().answer(request.headers());
        QueryStringDecoder uri = new QueryStringDecoder(target(request));
        boolean isMalformed = BAD_ESCAPE.matcher(uri.rawPath()).find();
        if (isMalformed) { // HttpAccess refuses the request.
            request.setDecoderResult(DecoderResult
                    .failure(new DecoderException("the URL path has an invalid percent-encoding")));
        }
        String clean = clean(isMalformed ? uri.rawPath() : uri.path());
        this.path = clean.startsWith(V3_BETA)
                ? "/v3/" + clean.substring(V3_BETA.length())
                : clean;
        this.parameters = parameters(uri.rawQuery());
        this.metadata = isWebSocket()
                ? GatewayMetadata.ofWebSocket(headers(),
                        WebPages.isSecure(context().channel()) ? HttpScheme.HTTPS : HttpScheme.HTTP)
                : GatewayMetadata.of(headers());
        this.ticket = ClientChannel.openCall(context().channel(), metadata, this::refused);
        this.body = new RequestText(ticket, this::later, http.bodyBytesMax(), this::gotTurn);
        ticket.hold(bytesOf(request));
        OpenCalls.of(context().channel()).add();
    }

    /** Lets the next response on {@code connection} announce that the connection closes. Any thread. */
    public static void endKeepAlive(Channel connection) {
        connection.attr(DRAINS).set(true);
    }

    /** An estimate of the memory of {@code head}. */
    public static long bytesOf(HttpRequest head) {
        long bytes = head.uri().length();
        for (var all = head.headers().iteratorCharSequence(); all.hasNext();) {
            var header = all.next();
            bytes += HEADER_BYTES + header.getKey().length() + header.getValue().length();
        }
        return bytes;
    }

    /** Asks for the body's turn, if the headers announce a large one. */
    public void expectBody() {
        if (request.decoderResult().isSuccess()
                && !body.expect(HttpUtil.getContentLength(request, 0L))) {
            refuseAsTooLarge();
        }
    }

    /** Takes a copy of the body's next bytes. Ignores them if the request is already refused. */
    public void receive(ByteBuf data) {
        if (over || !data.isReadable()) {
            return;
        }
        ticket.received(data.readableBytes());
        if (body.add(data)) {
            body.count(0);
        } else {
            refuseAsTooLarge();
        }
    }

    public void refuseAsTooLarge() {
        send(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, TEXT, "");
    }

    /** The request is complete. Its endpoint gets it now, or when the body has its turn. */
    public void arrived() {
        if (!over && !hasArrived) {
            hasArrived = true;
            maybeAnswer();
        }
    }

    private void gotTurn() {
        if (!over) {
            maybeAnswer();
            output.resume();
        }
    }

    private void maybeAnswer() {
        if (hasArrived && !body.isWaiting()) {
            http.access().pass(this, http.endpoint());
        }
    }

    /** Whether the whole request has come before its answer. */
    public boolean hasArrived() {
        return hasArrived;
    }

    /** Whether the rest of the body must stay at the client for now. */
    public boolean isWaiting() {
        return !over && body.isWaiting();
    }

    /**
     * The target of the request, without the host. A proxy may write the whole URL into the request line; then the host in that URL counts
     * (RFC 9112, 3.2.2).
     */
    private static String target(HttpRequest request) {
        String uri = request.uri();
        Matcher whole = WHOLE_URL.matcher(uri);
        if (!whole.matches()) {
            return uri;
        }
        request.headers().set(HttpHeaderNames.HOST, whole.group(1));
        String rest = whole.group(2);
        return rest.startsWith("/") ? rest : "/" + rest;
    }

    /**
     * Removes {@code //}, {@code /./} and {@code /../} from a path. Go's router redirects clients to the path without them (http.ServeMux:
     * cleanPath).
     */
    private static String clean(String path) {
        Deque<String> parts = new ArrayDeque<>();
        for (String part : path.split("/", -1)) {
            if (part.equals("..")) {
                var _ = parts.pollLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.addLast(part);
            }
        }
        return "/" + String.join("/", parts)
                + (path.endsWith("/") && !parts.isEmpty() ? "/" : "");
    }

    /* A malformed parameter is left out (Go: URL.Query). */
    private static Map<String, List<String>> parameters(String query) {
        if (query.isEmpty()) {
            return Map.of();
        }
        return new QueryStringDecoder(Stream.of(query.split("&", -1))
                .filter(BAD_ESCAPE.asPredicate().negate()).collect(Collectors.joining("&")), false)
                .parameters();
    }

    /* A client with HTTP/1.0 recognizes the end of an answer of unknown length only by the end of the connection. */
    private static boolean isOld(HttpRequest request) {
        return request.protocolVersion().compareTo(HttpVersion.HTTP_1_1) < 0;
    }

    /** The {@linkplain #clean clean} path without the query. {@code /v3beta/} is replaced by {@code /v3/}. */
    public String path() {
        return path;
    }

    public HttpMethod method() {
        return request.method();
    }

    public HttpHeaders headers() {
        return request.headers();
    }

    /** The values of a query parameter; empty if it is missing. */
    public List<String> parameter(String name) {
        return parameters.getOrDefault(name, List.of());
    }

    public RequestText body() {
        return body;
    }

    public boolean isWebSocket() {
        return headers().containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
    }

    /** The headers as a service sees them. */
    public Metadata metadata() {
        return metadata;
    }

    public Ticket ticket() {
        return ticket;
    }

    public HttpRequest request() {
        return request;
    }

    /** The answer's headers, besides its type and length. Change them before the answer begins. */
    public HttpHeaders addedHeaders() {
        return added;
    }

    /** The context of the connection. */
    public ChannelHandlerContext context() {
        return output.context();
    }

    public HttpOutput output() {
        return output;
    }

    /** Runs {@code action} after the last byte, or when the client is gone. It replaces the previous action. */
    public void onClose(Runnable action) {
        onClose = action;
    }

    /** From now on, {@code action} ends the answer if the scheduler refuses the request. Set it before the request may change anything. */
    public void onRefusal(Runnable action) {
        onRefusal = action;
    }

    private void refused() {
        if (!isClosed) {
            onRefusal.run();
        }
    }

    private void refuse() {
        if (over) {
            reset();
        } else {
            sendError(EtcdError.TOO_MANY_REQUESTS.status());
        }
    }

    /** Whether the request is answered, or the client has disconnected. */
    public boolean isOver() {
        return over;
    }

    /** Whether the method is GET or HEAD. If not, answers with {@code 405}. */
    public boolean isGet() {
        if (method().equals(HttpMethod.GET) || method().equals(HttpMethod.HEAD)) {
            return true;
        }
        added.set(HttpHeaderNames.ALLOW, "GET");
        send(HttpResponseStatus.METHOD_NOT_ALLOWED, TEXT, "Method Not Allowed\n");
        return false;
    }

    /** Answers with the JSON of {@code error}. Any thread. */
    public void sendError(Status error) {
        send(GatewayError.httpStatus(error.getCode()), JSON, GatewayError.json(error));
    }

    public void send(HttpResponseStatus status, String type, String body) {
        send(status, type, body.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends the whole answer. It counts, but never waits for a turn. Any thread. */
    public void send(HttpResponseStatus status, String type, byte[] body) {
        var _ = ticket.sending(body.length); // It ends with the ticket.
        inLoop(() -> sendCounted(status, type, Unpooled.wrappedBuffer(body)));
    }

    /** Runs {@code action} on the connection's loop; at once, if the caller is on that loop. Any thread. */
    public void inLoop(Runnable action) {
        if (context().executor().inEventLoop()) {
            action.run();
        } else {
            later(action);
        }
    }

    /** Runs {@code action} as a later task of the loop. If it fails, the connection closes, so that the client does not wait. Any thread. */
    public void later(Runnable action) {
        context().executor().submit(action).addListener(done -> {
            if (!done.isSuccess()) {
                context().pipeline().fireExceptionCaught(done.cause());
            }
        });
    }

    /** Sends the whole answer, which is on the heap, and which the ticket already counts. */
    public void sendCounted(HttpResponseStatus status, String type, ByteBuf content) {
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status,
                method().equals(HttpMethod.HEAD) ? Unpooled.EMPTY_BUFFER : content);
        describe(response, type);
        response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, content.readableBytes());
        finish(response);
    }

    /** Sends a piece of a JSON answer of unknown length, without a delay. The future completes when the socket has taken it. */
    public ChannelFuture piece(ByteBuf json) {
        if (!over && !hasBegun) {
            hasBegun = true;
            HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1,
                    HttpResponseStatus.OK);
            describe(response, JSON);
            HttpUtil.setTransferEncodingChunked(response, !isOld(request));
            var _ = output.write(response);
        }
        if (over) {
            json.release();
            return context().newFailedFuture(new ClosedChannelException());
        }
        return output.write(new DefaultHttpContent(json));
    }

    /** Whether a {@link #piece} is sent. */
    public boolean hasBegun() {
        return hasBegun;
    }

    /** Ends an answer that has begun. */
    public void end() {
        finish(LastHttpContent.EMPTY_LAST_CONTENT);
    }

    private void describe(HttpResponse response, String type) {
        response.headers().set(added).set(HttpHeaderNames.CONTENT_TYPE, type);
        keepsAlive = hasArrived && HttpUtil.isKeepAlive(request) && !isOld(request)
                && !context().channel().hasAttr(DRAINS);
        HttpUtil.setKeepAlive(response, keepsAlive);
    }

    /** Whether the answer's headers have said that an HTTP/1.1 connection stays open. */
    public boolean keepsAlive() {
        return keepsAlive;
    }

    private void finish(LastHttpContent last) {
        if (!over) {
            letGo();
            var _ = output.write(last);
        }
    }

    /** Frees the body, and sends nothing more. The ticket stays open, so a web socket can go on with it. */
    public void letGo() {
        over = true;
        body.drop();
    }

    /** From now on, a clean stop does not wait for this exchange. */
    public void exemptFromDrain() {
        if (isAwaited) {
            isAwaited = false;
            OpenCalls.of(context().channel()).remove();
        }
    }

    /** Drops the rest of the answer. The client sees that it is incomplete. */
    public void reset() {
        if (!isClosed) {
            output.reset();
            close();
        }
    }

    /** The socket has taken the whole answer, or the client is gone. */
    public void close() {
        if (!isClosed) {
            isClosed = true;
            ticket.close();
            letGo();
            exemptFromDrain();
            onClose.run();
        }
    }
}
