// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.checker.linear.Call;
import io.jangada.checker.linear.LinearResult;
import io.jangada.checker.linear.Linearizability;
import io.jangada.checker.linear.Model;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Makes calls, records them with their times, and checks them against a store that does one thing at a time. Thread-safe. */
final class History {
    enum Verb {
        GET, PUT, APPEND, DELETE
    }

    record Input(Verb verb, String key, String text) {}

    private final Queue<Call<Input, String>> calls = new ConcurrentLinkedQueue<>();
    private final AtomicInteger ids = new AtomicInteger();

    /** A call without an answer fails the test: the clients wait longer than any fault lasts. */
    void call(StoreClient store, Verb verb, String key)
            throws StoreException, InterruptedException {
        int id = ids.incrementAndGet();
        String text = id + ";";
        long began = System.nanoTime();
        String output = "";
        switch (verb) {
            case GET -> output = store.get(key).orElse("");
            case PUT -> store.put(key, text);
            case APPEND -> output = Integer.toString(store.append(key, text));
            case DELETE -> store.delete(key);
        }
        calls.add(new Call<>(id, began, System.nanoTime(), new Input(verb, key, text),
                new Call.Told<>(output)));
    }

    int size() {
        return calls.size();
    }

    LinearResult.Answer check() {
        return Linearizability.check(new OneKey(), List.copyOf(calls), call -> call.input().key(),
                Linearizability.STATES_MAX).answer();
    }

    private static final class OneKey implements Model<String, Input, String> {
        @Override
        public String initial() {
            return "";
        }

        @Override
        public Optional<String> step(String value, Input input, String output) {
            return effect(value, input).filter(next -> switch (input.verb()) {
                case GET -> output.equals(next);
                case APPEND -> output.equals(Integer.toString(next.length()));
                case PUT, DELETE -> true;
            });
        }

        @Override
        public Optional<String> effect(String value, Input input) {
            return Optional.of(switch (input.verb()) {
                case GET -> value;
                case PUT -> input.text();
                case APPEND -> value + input.text();
                case DELETE -> "";
            });
        }
    }
}
