// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a few puts a second to the member that the console shows, while it is switched on. Thread-safe: its own thread sends the puts, one
 * at a time.
 */
final class Trickle {
    /** The puts come from this loopback address, so that a member lists them as a client of their own. */
    static final String ADDRESS = "127.0.0.2";

    private static final long PAUSE_MILLIS = 200;
    private static final long PUT_MILLIS_MAX = 1_000;
    private static final int KEY_COUNT = 10;

    private final Members members;
    private final Map<Integer, ManagedChannel> channelsByPort = new HashMap<>();
    private long putCount;
    /** Any thread writes it; the trickle's thread reads it. */
    private volatile boolean isOn;
    /** Why the latest put failed; empty if it did not. The trickle's thread writes it; any thread reads it. */
    private volatile String failure = "";

    private Trickle(Members members) {
        this.members = members;
    }

    /** A trickle that is switched off. Its thread runs until the process ends. */
    static Trickle start(Members members) {
        var trickle = new Trickle(members);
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

    /** Why the latest put has failed; empty if it has not, or if the trickle is off. */
    Optional<String> failure() {
        return Optional.of(failure).filter(why -> isOn && !why.isEmpty());
    }

    private void drip() {
        failure = isOn ? members.shown().map(this::put).orElse("no member is running") : "";
    }

    /** Returns why the put failed, or an empty text. */
    private String put(Member member) {
        putCount++;
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("demo/trickle/" + putCount % KEY_COUNT))
                .setValue(ByteString.copyFromUtf8("put " + putCount)).build();
        ManagedChannel channel = channelsByPort.computeIfAbsent(member.setup().clientPort(),
                Trickle::connect);
        try {
            var _ = KVGrpc.newBlockingStub(channel).withWaitForReady()
                    .withDeadlineAfter(PUT_MILLIS_MAX, TimeUnit.MILLISECONDS).put(request);
            return "";
        } catch (StatusRuntimeException failed) {
            channel.resetConnectBackoff();
            String text = String.valueOf(failed.getStatus().getDescription());
            return text.startsWith("etcdserver: ")
                    ? text
                    : member.name() + " did not commit a put within " + PUT_MILLIS_MAX + " ms";
        }
    }

    private static ManagedChannel connect(int port) {
        return NettyChannelBuilder
                .forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port))
                .usePlaintext()
                .localSocketPicker(new OwnAddress()).build();
    }

    /** Picks {@link #ADDRESS} if the system has it. macOS has only 127.0.0.1. */
    private static final class OwnAddress extends NettyChannelBuilder.LocalSocketPicker {
        @Override
        public @Nullable SocketAddress createSocketAddress(SocketAddress remote,
                Attributes attributes) {
            var own = new InetSocketAddress(InetAddress.ofLiteral(ADDRESS), 0);
            try (var probe = new Socket()) {
                probe.bind(own);
                return own;
            } catch (IOException _) {
                return null;
            }
        }
    }
}
