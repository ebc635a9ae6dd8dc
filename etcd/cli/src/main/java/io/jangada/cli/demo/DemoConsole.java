// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import io.jangada.server.internal.console.ConsoleFiles;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The console that the demo's process serves, so that the page outlives each member. It sends the page's files itself, leaves the buttons
 * to {@link Controls}, and everything else to {@link Forwarder}. Its own loop runs it.
 */
final class DemoConsole {
    /** Just below etcd's ports. If the port stays the same, an open page goes on with the next demo. */
    private static final int PREFERRED_PORT = 2378;
    /** Above the largest request that a member with default flags accepts. */
    private static final int REQUEST_BYTES_MAX = 8 << 20;
    private static final String PAGE = "/console";
    private static final List<String> FOR_MEMBER = List.of("/console/api/", "/console/v3/", "/v3/");
    private static final Set<String> OWN_SITE = Set.of("", "same-origin", "none");
    /** Any port: the user may come through a tunnel. */
    private static final Pattern OWN_HOST = Pattern
            .compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d+)?", Pattern.CASE_INSENSITIVE);

    private final Loopback sockets = new Loopback("demo-console");
    private final ConsoleFiles files = new ConsoleFiles();
    private final Controls controls;
    private final Forwarder forwarder;

    DemoConsole(Members members, Controls controls) {
        this.controls = controls;
        this.forwarder = Forwarder.to(members, sockets);
    }

    /** Opens a port, and returns the URL of the page. */
    String open() throws IOException {
        Channel port;
        try {
            port = sockets.listen(PREFERRED_PORT, this::accept);
        } catch (IOException _) {
            port = sockets.listen(0, this::accept);
        }
        return "http://127.0.0.1:" + ((InetSocketAddress) port.localAddress()).getPort() + PAGE;
    }

    private void accept(Channel channel) {
        channel.pipeline().addLast(new HttpServerCodec(),
                new HttpObjectAggregator(REQUEST_BYTES_MAX), new FirstRequest());
    }

    private void route(Exchange exchange) {
        String path = exchange.path();
        HttpHeaders headers = exchange.request().headers();
        boolean isForMember = FOR_MEMBER.stream().anyMatch(path::startsWith);
        boolean isForControls = (path + "/").startsWith(Controls.PATH + "/");
        if (!OWN_HOST.matcher(headers.get(HttpHeaderNames.HOST, "")).matches()) {
            // Another site may have pointed its own name at this machine (DNS rebinding).
            exchange.refuse(HttpResponseStatus.MISDIRECTED_REQUEST,
                    "the demo does not accept this host name; use 127.0.0.1 or localhost");
        } else if (!isForMember && !isForControls) {
            sendFile(exchange);
        } else if (!isFromOwnPage(headers)) {
            exchange.refuse(HttpResponseStatus.FORBIDDEN,
                    "cross-origin request refused: only the console's own"
                            + " page may use this API");
        } else if (isForMember) {
            forwarder.forward(exchange);
        } else {
            controls.handle(exchange);
        }
    }

    /* Older browsers send no Sec-Fetch-Site, but they name the origin of each POST. Other programs send neither. */
    private static boolean isFromOwnPage(HttpHeaders request) {
        String own = "http://" + request.get(HttpHeaderNames.HOST);
        return OWN_SITE.contains(request.get("Sec-Fetch-Site", ""))
                && request.get(HttpHeaderNames.ORIGIN, own).equals(own);
    }

    private void sendFile(Exchange exchange) {
        String path = exchange.path();
        if (!exchange.request().method().equals(HttpMethod.GET)) {
            exchange.refuse(HttpResponseStatus.METHOD_NOT_ALLOWED, "use GET");
        } else if (path.equals("/")) {
            exchange.redirect(PAGE);
        } else if (path.equals(PAGE) || path.startsWith(PAGE + "/")) {
            files.find(path.substring(Math.min(path.length(), PAGE.length() + 1))).ifPresentOrElse(
                    file -> exchange.send(file.type(), file.content()),
                    () -> exchange.refuse(HttpResponseStatus.NOT_FOUND, "Not Found"));
        } else {
            exchange.refuse(HttpResponseStatus.NOT_FOUND, "Not Found");
        }
    }

    /** Routes the first request of a connection. The answer closes the connection. */
    private final class FirstRequest extends SimpleChannelInboundHandler<FullHttpRequest> {
        private boolean isRouted;

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            if (isRouted) {
                return;
            }
            isRouted = true;
            var exchange = new Exchange(context.channel(), request
                    .replace(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(request.content()))));
            if (request.decoderResult().isSuccess()) {
                route(exchange);
            } else {
                exchange.refuse(HttpResponseStatus.BAD_REQUEST, "Bad Request");
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
