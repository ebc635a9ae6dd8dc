// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.mvcc.KeyValue;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class PodsTest {
    private static final ByteString OLD = ByteString.copyFromUtf8("old");
    private static final ByteString NEW = ByteString.copyFromUtf8("new");
    private static final RangeRequest PAGE = RangeRequest.newBuilder().setLimit(1).build();

    private final Pods pods = new Pods(2);

    @BeforeEach
    void acknowledgeOutOfOrder() {
        pods.written(0, NEW, 7);
        pods.written(0, OLD, 6);
    }

    @Test
    void newestWriteIsAccepted() throws IOException {
        pods.check(PAGE, 0, 2, page(pod()).build());
    }

    @ParameterizedTest
    @MethodSource("wrongPages")
    void wrongPageIsRejected(RangeResponse.Builder page) {
        assertThatIOException().isThrownBy(() -> pods.check(PAGE, 0, 2, page.build()));
    }

    @Test
    void valueInAKeysOnlyPageIsRejected() {
        assertThatIOException().isThrownBy(() -> pods
                .check(PAGE.toBuilder().setKeysOnly(true).build(), 0, 2, page(pod()).build()));
    }

    @ParameterizedTest
    @CsvSource({"7, 7, 7, true", "7, 8, 8, true", "6, 6, 6, true", "7, 7, 6, false",
        "6, 7, 6, false",
        "7, 6, 6, false", "7, 7, 8, false"})
    void pageUnderWritesMayDifferOnlyByConcurrentWrites(long acknowledged, long revision,
            long modRevision, boolean isRight) {
        RangeResponse response = page(pod().setModRevision(modRevision))
                .setHeader(ResponseHeader.newBuilder().setRevision(revision)).build();

        assertThat(
                catchThrowable(() -> pods.checkUnderWrites(PAGE, acknowledged, response)) == null)
                .isEqualTo(isRight);
    }

    static Stream<RangeResponse.Builder> wrongPages() {
        return Stream.of(page(pod().setValue(OLD)), page(pod().setModRevision(6)),
                page(pod().setKey(PodKeys.of(1))),
                page(pod()).clearKvs(), page(pod()).setCount(1), page(pod()).setMore(false));
    }

    private static KeyValue.Builder pod() {
        return KeyValue.newBuilder().setKey(PodKeys.of(0)).setValue(NEW).setModRevision(7);
    }

    private static RangeResponse.Builder page(KeyValue.Builder pod) {
        return RangeResponse.newBuilder().addKvs(pod).setCount(2).setMore(true);
    }
}
