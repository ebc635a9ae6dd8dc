// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.jangada.checker.linear.Call;
import io.jangada.checker.linear.LinearResult;
import io.jangada.checker.linear.Linearizability;
import io.jangada.checker.linear.RegisterModel;
import io.jangada.checker.linear.RegisterModel.Input;
import io.jangada.checker.linear.RegisterModel.Output;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The puts and gets of all clients. A value is a number with padding, and each put has its own number. Thread-safe. */
final class History {
    private final List<String> keys = new ArrayList<>();
    private final List<Call<Input, Output>> calls = new ArrayList<>();
    private final Set<Integer> refused = new HashSet<>();
    private long now;
    private long lastNumber;

    synchronized long nextNumber() {
        return ++lastNumber;
    }

    /** Records the start of a put, and returns the recorder of its response. */
    Consumer<Response> put(String key, long number) {
        return begin(key, new RegisterModel.Write(number));
    }

    Consumer<Response> get(String key) {
        return begin(key, new RegisterModel.Read());
    }

    private synchronized Consumer<Response> begin(String key, Input input) {
        var call = new Call<Input, Output>(calls.size(), ++now, 0, input, new Call.Unknown<>());
        keys.add(key);
        calls.add(call);
        return response -> end(call, response);
    }

    private synchronized void end(Call<Input, Output> call, Response response) {
        switch (response.status()) {
            case 200 -> told(call, call.input() instanceof RegisterModel.Write
                    ? new RegisterModel.Written()
                    : new RegisterModel.Value(Long.parseLong(response.body().toUtf8().strip())));
            case 404 -> told(call, new RegisterModel.Value(0));
            case 503 -> refused.add(call.id());
            default -> assertEquals(504, response.status(), response.body().toUtf8());
        }
    }

    private void told(Call<Input, Output> call, Output output) {
        calls.set(call.id(), new Call<>(call.id(), call.callNanos(), ++now, call.input(),
                new Call.Told<>(output)));
    }

    synchronized long answeredCount() {
        return calls.stream().filter(call -> !call.isUnknown()).count();
    }

    /** Leaves out the refused puts, so a get that sees one fails the check. */
    synchronized void assertLinearizable() {
        Set<Call.Outcome<Output>> seen = new HashSet<>();
        calls.forEach(call -> seen.add(call.outcome()));
        // A call without a response or a reader constrains nothing, and only slows the search.
        List<Call<Input, Output>> relevant = calls.stream()
                .filter(call -> !refused.contains(call.id()))
                .filter(call -> !call.isUnknown()
                        || (call.input() instanceof RegisterModel.Write(long number)
                                && seen.contains(
                                        new Call.Told<Output>(new RegisterModel.Value(number)))))
                .toList();
        LinearResult result = Linearizability.check(new RegisterModel(), relevant,
                call -> keys.get(call.id()), Linearizability.STATES_MAX);
        assertEquals(LinearResult.Answer.OK, result.answer());
    }
}
