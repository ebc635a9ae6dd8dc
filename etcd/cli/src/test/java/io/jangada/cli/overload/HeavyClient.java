// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.harness.Polling;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Carries out one {@link Burst}, and checks its results. Any error fails the burst, even a refusal. Used by one thread. */
final class HeavyClient {

    private static final int VERSION_COUNT = 20;
    private static final int WAVE_COUNT = 3;
    private static final int EXPIRY_SECONDS = 4;

    private final Burst burst;
    private final Client client;
    private final double scale;
    private final SplittableRandom random;

    HeavyClient(Burst burst, Client client, double scale) {
        this.burst = burst;
        this.client = client;
        this.scale = scale;
        random = new SplittableRandom(burst.seed());
    }

    /** Returns the work done, in the unit of the burst's kind. */
    long run() throws Exception {
        Thread.sleep(random.nextInt(1000));
        return switch (burst.kind()) {
            case LISTS -> lists();
            case JSON_LISTS -> jsonLists();
            case LARGE_PUTS -> largePuts();
            case FROZEN_READER -> frozenReader();
            case SLOW_READER -> slowReader();
            case RECONNECT_STORM -> reconnectStorm();
            case FAN_OUT -> fanOut();
            case MASS_EXPIRY -> massExpiry();
        };
    }

    private long lists() throws Exception {
        List<ManagedChannel> channels = connections();
        return atOnce(upTo(40), _ -> list(anyOf(channels), objectCount()));
    }

    private static Callable<Integer> list(Channel channel, int objectCount) {
        return () -> {
            assertThat(Requests.kv(channel).range(Requests.list(objectCount)).getKvsList().stream()
                    .filter(pair -> pair.getValue().size() == Requests.OBJECT_BYTES).count())
                    .as("listed keys").isEqualTo(objectCount);
            return 1;
        };
    }

    private long jsonLists() throws Exception {
        HttpClient http = client
                .http(anyOf(List.of(HttpClient.Version.HTTP_1_1, HttpClient.Version.HTTP_2)));
        return atOnce(upTo(16), _ -> jsonList(http, objectCount()));
    }

    private Callable<Integer> jsonList(HttpClient http, int objectCount) {
        return () -> {
            String json = JsonFormat.printer().preservingProtoFieldNames()
                    .print(Requests.list(objectCount));
            HttpResponse<String> response = http.send(
                    client.request("/v3/kv/range").POST(HttpRequest.BodyPublishers.ofString(json))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response::body).isEqualTo(200);
            assertThat(
                    Pattern.compile("\"mod_revision\"").matcher(response.body()).results().count())
                    .as("listed keys").isEqualTo(objectCount);
            return 1;
        };
    }

    private long largePuts() throws Exception {
        List<ManagedChannel> channels = connections();
        return atOnce(upTo(64), i -> {
            Channel channel = anyOf(channels);
            PutRequest put = Requests.put("/large/" + i % 4, random.nextInt(100_000, 1_400_000))
                    .build();
            return () -> {
                Requests.kv(channel).put(put);
                return 1;
            };
        });
    }

    /* The calls take no response until the round closes the client. The member may end them. */
    private long frozenReader() {
        List<ManagedChannel> channels = connections();
        channels.forEach(Requests::revision);
        int listCount = Math.max(upTo(40), 20); // Even the shortest run fills the memory for responses.
        for (int i = 0; i < listCount; i++) {
            Channel channel = anyOf(channels);
            send(channel, KVGrpc.getRangeMethod(), Requests.list(objectCount())).halfClose();
            send(channel, WatchGrpc.getWatchMethod(), Requests.watch("/", 0));
        }
        if (random.nextBoolean()) {
            client.freeze();
        }
        return 2L * listCount;
    }

    private static <Q, R> ClientCall<Q, R> send(Channel channel, MethodDescriptor<Q, R> method,
            Q request) {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        return call;
    }

    private long slowReader() throws Exception {
        Channel writer = client.connect();
        WatchedKey key = WatchedKey.reset(writer, "/slow");
        Channel slow = client.connectSlowly(random.nextInt(2 << 20, 4 << 20));
        Future<?> events = key.watch(slow, 8, VERSION_COUNT);
        key.write(writer, VERSION_COUNT, 32_000);
        long listCount = atOnce(Math.min(upTo(4), 4), _ -> list(slow, objectCount()));
        events.get();
        return listCount + 1;
    }

    /* Each connection resumes a watch, and closes without ending it. */
    private long reconnectStorm() throws Exception {
        Channel writer = client.connect();
        WatchedKey key = WatchedKey.reset(writer, "/storm");
        key.write(writer, VERSION_COUNT, 2000);
        long count = 0;
        for (int wave = 0; wave < WAVE_COUNT; wave++) {
            count += atOnce(upTo(60), _ -> () -> {
                ManagedChannel channel = client.connect();
                key.watch(channel, 1, VERSION_COUNT).get();
                channel.shutdownNow();
                return 1;
            });
        }
        return count;
    }

    /* The watchers begin in the history, and catch up while the writes go on. */
    private long fanOut() throws Exception {
        Channel writer = client.connect();
        WatchedKey key = WatchedKey.reset(writer, "/fan-out");
        int earlierCount = random.nextInt(VERSION_COUNT / 2);
        key.write(writer, earlierCount, Requests.OBJECT_BYTES);
        List<ManagedChannel> channels = connections();
        int watcherCount = upTo(50);
        List<CompletableFuture<Void>> streams = Stream
                .generate(() -> key.watch(anyOf(channels), watcherCount, VERSION_COUNT)).limit(20)
                .toList();
        key.write(writer, VERSION_COUNT - earlierCount, Requests.OBJECT_BYTES);
        for (Future<?> stream : streams) {
            stream.get();
        }
        return (long) streams.size() * watcherCount * VERSION_COUNT;
    }

    /* One lease has many keys, like that of Kubernetes' events. The others have one each. */
    private long massExpiry() throws Exception {
        Channel channel = client.connect();
        int manyCount = upTo(2000);
        long keyCount = atOnce(upTo(400),
                i -> () -> lease(channel, "/expiring/" + i + "/", i == 0 ? manyCount : 1));
        RangeRequest left = Requests.prefix("/expiring/").setCountOnly(true).build();
        Polling.until(() -> "the leases to expire", Polling.PATIENCE,
                () -> Requests.kv(channel).range(left).getCount() == 0);
        return keyCount;
    }

    /** Returns {@code keyCount}, or 0 if the lease expired before it had all its keys. */
    private static int lease(Channel channel, String prefix, int keyCount) {
        long lease = Requests.grant(channel, EXPIRY_SECONDS);
        try {
            Requests.putAll(channel, keyCount, i -> Requests.put(prefix + i, 1000).setLease(lease));
            return keyCount;
        } catch (StatusRuntimeException failed) {
            if (failed.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw failed;
            }
            return 0;
        }
    }

    /** Creates the calls in this thread, which may draw random numbers. Runs them all at once, and adds up their results. */
    private static long atOnce(int count, IntFunction<Callable<Integer>> calls)
            throws InterruptedException, ExecutionException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            long sum = 0;
            for (Future<Integer> result : threads
                    .invokeAll(IntStream.range(0, count).mapToObj(calls).toList())) {
                sum += result.get();
            }
            return sum;
        }
    }

    private List<ManagedChannel> connections() {
        return Stream.generate(client::connect).limit(anyOf(List.of(1, 4, 16))).toList();
    }

    private int upTo(int countMax) {
        return (int) Math.ceil(scale * random.nextInt(countMax / 2, countMax + 1));
    }

    private int objectCount() {
        return random.nextInt(Requests.OBJECT_COUNT / 20, Requests.OBJECT_COUNT + 1);
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
