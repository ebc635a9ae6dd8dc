// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.gson.JsonParser;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.KVGrpc.KVBlockingStub;
import io.jangada.cli.answer.TraceAnswer;
import io.jangada.cli.print.Printer;
import io.jangada.server.internal.trace.RequestTrace;
import io.jangada.toolclient.output.CommandFailure;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A call that brings its timeline along. Pure functions. */
final class TracedCall {
    private TracedCall() {}

    /** Makes {@code call}, and shows the timeline also if the member refuses it or gives up. */
    static void run(KVBlockingStub kv, Printer printer, Function<KVBlockingStub, ?> call) {
        Metadata wanted = new Metadata();
        wanted.put(RequestTrace.WANTED, "true");
        AtomicReference<@Nullable Metadata> trailers = new AtomicReference<>();
        KVBlockingStub traced = kv.withInterceptors(
                MetadataUtils.newAttachHeadersInterceptor(wanted),
                MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers));
        try {
            var _ = call.apply(traced);
        } catch (StatusRuntimeException refused) {
            show(refused.getTrailers(), printer);
            throw refused;
        }
        if (!show(trailers.get(), printer)) {
            throw CommandFailure.badFeature(
                    "the request succeeded, but the member returned no trace; it may be running"
                            + " etcd or an earlier release of Jangada");
        }
    }

    private static boolean show(@Nullable Metadata trailers, Printer printer) {
        byte[] timeline = trailers == null ? null : trailers.get(RequestTrace.TIMELINE);
        if (timeline == null) {
            return false;
        }
        printer.print(
                TraceAnswer
                        .of(JsonParser.parseString(new String(timeline, StandardCharsets.UTF_8))));
        return true;
    }
}
