// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/** Looks for HTTP in the first bytes of an accepted connection, and then leaves the pipeline. Belongs to the connection's loop. */
final class HttpSniffer extends ByteToMessageDecoder {
    private static final Pattern WORD = Pattern.compile("[A-Z]{3}[A-Z ]");

    private final Runnable found;

    /** Runs {@code found} before the next handler gets the first bytes of HTTP. */
    HttpSniffer(Runnable found) {
        this.found = found;
    }

    /** Whether the next four bytes may begin a request or an answer. As the length of a frame, they would be above 1 GiB. */
    static boolean isHttp(ByteBuf in) {
        return WORD.matcher(
                in.toString(in.readerIndex(), Frame.LENGTH_BYTES, StandardCharsets.US_ASCII))
                .matches();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < Frame.LENGTH_BYTES) {
            return;
        }
        if (isHttp(in)) {
            found.run();
        }
        context.pipeline().remove(this); // Passes on the bytes that were read.
    }
}
