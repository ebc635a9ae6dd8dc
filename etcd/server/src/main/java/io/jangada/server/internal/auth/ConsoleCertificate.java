// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;

/**
 * The common name in the certificate of a browser that shows the console. The member makes the page's calls within the process, where they
 * have no connection with a certificate. So the name travels in a header, and then as an attribute of the call.
 * The header holds an object, which no bytes from a network can stand for. Any thread.
 */
public final class ConsoleCertificate {
    private static final Attributes.Key<String> OF_CALL = Attributes.Key
            .create("console-certificate");
    private static final Metadata.Key<Optional<String>> HEADER = Metadata.Key
            .of("jangada-console-certificate-bin", new WithinProcess());

    private ConsoleCertificate() {}

    /** Writes {@code name} into the headers of a call that this process makes for the page. */
    public static void tell(Metadata headers, String name) {
        headers.put(HEADER, Optional.of(name));
    }

    /** The name that {@link #tell} has written into {@code headers}. */
    public static Optional<String> in(Metadata headers) {
        return Objects.requireNonNullElse(headers.get(HEADER), Optional.empty());
    }

    /** The attributes of a call within the process, with the name in its {@code headers}. */
    public static Attributes told(Attributes attributes, Metadata headers) {
        Optional<String> name = in(headers);
        return name.isEmpty()
                ? attributes
                : attributes.toBuilder().set(OF_CALL, name.get()).build();
    }

    /** The name that {@link #told} has given to {@code call}. */
    public static Optional<String> of(ServerCall<?, ?> call) {
        return Optional.ofNullable(call.getAttributes().get(OF_CALL));
    }

    /** Unless gRPC has serialized the headers, it gives the marshaller its own stream back. */
    private static final class WithinProcess
            implements
                Metadata.BinaryStreamMarshaller<Optional<String>> {
        @Override
        public InputStream toStream(Optional<String> name) {
            return new Told(name.orElseThrow());
        }

        @Override
        public Optional<String> parseStream(InputStream stream) {
            return stream instanceof Told told ? Optional.of(told.name) : Optional.empty();
        }
    }

    private static final class Told extends ByteArrayInputStream {
        private final String name;

        Told(String name) {
            super(new byte[0]);
            this.name = name;
        }
    }
}
