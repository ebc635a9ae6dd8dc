// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Another client beside the page. In its keys and values, each character stands for one byte. */
final class Keys implements AutoCloseable {
    private final ManagedChannel channel;
    private final KVGrpc.KVBlockingStub kv;

    Keys(URI member) {
        channel = Grpc.newChannelBuilder(member.getAuthority(), InsecureChannelCredentials.create())
                .build();
        kv = KVGrpc.newBlockingStub(channel);
    }

    /** Returns the new revision. */
    long put(String key, String value) {
        return put(key, value, 0);
    }

    long put(String key, String value, long lease) {
        return kv.put(request(key, value).setLease(lease).build()).getHeader().getRevision();
    }

    /** Gives all {@code keys} the same value, in transactions that stay within the member's limits. */
    void putAll(Stream<String> keys, String value) {
        List<RequestOp> puts = keys
                .map(key -> RequestOp.newBuilder().setRequestPut(request(key, value)).build())
                .toList();
        int step = Math.min(128, (1 << 20) / (value.length() + 1));
        for (int at = 0; at < puts.size(); at += step) {
            assertThat(kv.txn(TxnRequest.newBuilder()
                    .addAllSuccess(puts.subList(at, Math.min(puts.size(), at + step))).build())
                    .getSucceeded()).isTrue();
        }
    }

    Optional<String> get(String key) {
        return range(key).getKvsList().stream().findFirst()
                .map(one -> one.getValue().toString(StandardCharsets.ISO_8859_1));
    }

    long lease(String key) {
        return range(key).getKvs(0).getLease();
    }

    void deleteAll() {
        var _ = kv.deleteRange(
                DeleteRangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0"))
                        .build());
    }

    private RangeResponse range(String key) {
        return kv.range(RangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    private static PutRequest.Builder request(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
