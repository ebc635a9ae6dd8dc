// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.auth.internal;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The common name in the certificate of a browser that shows the console. The member makes the page's calls within the process, where they
 * have no connection with a certificate. So the name travels in a header, and then as an attribute of the call.
 * For the console's own status requests, it is in gRPC's context. Any thread.
 */
public final class ConsoleCertificate {
    private static final Context.Key<String> NAME = Context.key("console-certificate");
    private static final Attributes.Key<String> OF_CALL = Attributes.Key
            .create("console-certificate");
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

    /** The attributes of a call within the process. This trusts the name that {@link #tell} wrote. Never use it for calls from a network. */
    public static Attributes told(Attributes attributes, Metadata headers) {
        byte[] name = headers.get(HEADER);
        return name == null
                ? attributes
                : attributes.toBuilder().set(OF_CALL, new String(name, StandardCharsets.UTF_8))
                        .build();
    }

    /** The name that {@link #told} has given to {@code call}. */
    public static Optional<String> of(ServerCall<?, ?> call) {
        return Optional.ofNullable(call.getAttributes().get(OF_CALL));
    }
}
