// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.WriteTimeoutException;
import java.io.EOFException;
import java.io.IOException;
import java.net.NoRouteToHostException;
import java.util.List;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SocketFailureTest {
    @Test
    void errorWithoutAMessageIsNamedByItsType() {
        assertThat(
                SocketFailure.reason(new IOException("null: /peer", new NoRouteToHostException())))
                .isEqualTo("no route to host");
        assertThat(SocketFailure.reason(new EOFException())).isEqualTo("EOFException");
    }

    @Test
    void reasonOfTheSystemWinsOverItsWrapper() {
        assertThat(SocketFailure
                .reason(new IOException("no channel", new IOException("too many files"))))
                .isEqualTo("too many files");
    }

    @ParameterizedTest
    @ValueSource(strings = {"finishConnect(..) failed: ",
        "recvAddress(..) failed with error(-111): ", "syscall:read(..) failed: ", ""})
    void callOfTheNativeTransportIsLeftOut(String call) {
        assertThat(SocketFailure.reason(new IOException(call + "Connection refused")))
                .isEqualTo("Connection refused");
    }

    @Test
    void onlyFaultsOfTheNetworkAndTheOtherEndAreExpected() {
        assertThat(List.of(new IOException("reset"), new DecoderException("too long"),
                WriteTimeoutException.INSTANCE,
                new DecoderException(new SSLException(new IllegalArgumentException()))))
                .noneMatch(SocketFailure::isUnexpected);
        assertThat(
                List.of(new NoSuchMethodError(), new DecoderException(new IllegalStateException()),
                        new SSLException(new OutOfMemoryError())))
                .allMatch(SocketFailure::isUnexpected);
    }
}
