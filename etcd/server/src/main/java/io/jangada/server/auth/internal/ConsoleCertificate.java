// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.auth.internal;

import io.grpc.Context;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The common name in the certificate of a browser that shows the console. The member makes the page's calls within the process, where they
 * have no connection with a certificate. So the name travels in a header, and then in gRPC's context. Any thread.
 */
public final class ConsoleCertificate {
    private static final Context.Key<String> NAME = Context.key("console-certificate");
    /** No client of the JSON API can set it: the gateway drops all binary headers. */
    private static final Metadata.Key<byte[]> HEADER = Metadata.Key
            .of("jangada-console-certificate-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private ConsoleCertificate() {}

    /** The name for the request that this thread handles; empty if the request does not come from a console with a certificate. */
    public static Optional<String> current() {
        return Optional.ofNullable(NAME.get());
    }

    /** Runs {@code answer}, which handles a request of the page, with {@code name} as the {@link #current} name. */
    public static void run(String name, Runnable answer) {
        Context.current().withValue(NAME, name).run(answer);
    }

    /** Writes {@code name} into the headers of a call that this process makes for the page. */
    public static void tell(Metadata headers, String name) {
        headers.put(HEADER, name.getBytes(StandardCharsets.UTF_8));
    }

    /** The context of a call within the process: it trusts the name that {@link #tell} wrote. Never use it for calls from a network. */
    public static Context told(Context context, Metadata headers) {
        byte[] name = headers.get(HEADER);
        return name == null
                ? context
                : context.withValue(NAME, new String(name, StandardCharsets.UTF_8));
    }
}
