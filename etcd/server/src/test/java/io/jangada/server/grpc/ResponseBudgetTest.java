// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.ResponseOp;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.error.EtcdError;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation")
class ResponseBudgetTest {
    private static final int BYTES_MAX = 100_000;
    private static final RangeResponse LARGE = answer(60_000);

    private final ResponseBudget budget = new ResponseBudget(BYTES_MAX);

    private static RangeResponse answer(int bytes) {
        return RangeResponse.newBuilder().addKvs(
                KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[bytes]))).build();
    }

    /** The member may have accepted many calls before the first of them had its answer. */
    @Test
    void answersBeyondTheMemoryLimitAreDropped() {
        List<Call<RangeResponse>> ranges = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            ranges.add(new Call<>(KVGrpc.getRangeMethod(), budget));
        }
        Call<TxnResponse> txn = new Call<>(KVGrpc.getTxnMethod(), budget);
        ranges.forEach(range -> range.answer(LARGE));
        assertThat(ranges).extracting(range -> range.sent).containsExactly(1, 1, 1, 0, 0);
        assertThat(ranges.get(2).closes).containsExactly(Status.OK);
        assertThat(ranges.get(3).closes).containsExactly(EtcdError.TOO_MANY_REQUESTS.status());
        txn.answer(TxnResponse.newBuilder()
                .addResponses(ResponseOp.newBuilder().setResponseRange(LARGE)).build());
        assertThat(txn.closes).as("the transaction may have written something")
                .containsExactly(EtcdError.TIMEOUT.status());

        Call<RangeResponse> small = new Call<>(KVGrpc.getRangeMethod(), budget);
        assertThat(small.closes).as("the memory is exhausted")
                .containsExactly(EtcdError.TOO_MANY_REQUESTS.status());
        ranges.forEach(range -> range.listener.onComplete());
        assertThat(budget.pendingBytes()).isZero();
    }

    /** A call whose client reads nothing. */
    private static final class Call<B> extends ServerCall<Object, B> {
        private final MethodDescriptor<?, B> method;
        private final List<Status> closes = new ArrayList<>();
        private final Listener<Object> listener;
        private ServerCall<Object, B> served = this;
        private int sent;

        Call(MethodDescriptor<?, B> method, ResponseBudget budget) {
            this.method = method;
            this.listener = budget.interceptCall(this, new Metadata(), (call, headers) -> {
                served = call;
                return new Listener<>() {};
            });
        }

        void answer(B message) {
            served.sendMessage(message);
            served.close(Status.OK, new Metadata());
        }

        @Override
        public void sendMessage(B message) {
            sent++;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            closes.add(status);
        }

        @Override
        public void request(int numMessages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        @SuppressWarnings("unchecked") // No one parses a request here.
        public MethodDescriptor<Object, B> getMethodDescriptor() {
            return (MethodDescriptor<Object, B>) method;
        }
    }
}
