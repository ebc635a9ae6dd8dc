// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.PutRequest;
import io.jangada.toolclient.connection.EtcdClient;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Sends a few puts a second to the member that the console shows, while it is switched on. Thread-safe: its own thread sends the puts, one
 * at a time.
 */
final class Trickle {
    private static final long PAUSE_MILLIS = 200;
    private static final long PUT_MILLIS_MAX = 1_000;
    private static final int KEY_COUNT = 10;

    private final Members members;
    private final EtcdClient client;
    private long putCount;
    /** Any thread writes it; the trickle's thread reads it. */
    private volatile boolean isOn;
    /** The trickle's thread writes it; any thread reads it. */
    private volatile boolean isFailing;

    private Trickle(Members members, EtcdClient client) {
        this.members = members;
        this.client = client;
    }

    /** A trickle that is switched off. Its thread runs until the process ends. */
    static Trickle start(Members members, List<String> endpoints) {
        var trickle = new Trickle(members, new EtcdClient(endpoints, PUT_MILLIS_MAX));
        var _ = Executors
                .newSingleThreadScheduledExecutor(new DefaultThreadFactory("demo-trickle", true))
                .scheduleWithFixedDelay(trickle::drip, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        return trickle;
    }

    void switchTo(boolean on) {
        isOn = on;
    }

    boolean isOn() {
        return isOn;
    }

    /** Whether the trickle is on, and its latest put has failed. */
    boolean isFailing() {
        return isOn && isFailing;
    }

    private void drip() {
        isFailing = isOn && !members.shown().map(this::put).orElse(false);
    }

    private boolean put(Member member) {
        putCount++;
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("demo/trickle/" + putCount % KEY_COUNT))
                .setValue(ByteString.copyFromUtf8("put " + putCount)).build();
        try {
            return client.kv(member.setup().clientEndpoint()).put(request).hasHeader();
        } catch (StatusRuntimeException _) {
            client.connectAgain();
            return false;
        }
    }
}
