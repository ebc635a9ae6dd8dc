// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.linear;

import io.jangada.checker.history.Compare;
import io.jangada.checker.history.KeyValue;
import java.util.List;
import java.util.Optional;

/**
 * A model of one etcd key without revisions: value, version and lease. It uses none of the numbers
 * that {@code RevisionChecker} relies on. {@link KeyCalls} makes its calls, whose steps contain the
 * responses. Immutable.
 */
public final class KeyModel implements Model<KeyValue, KeyCalls.Part, KeyCalls.Nothing> {

    /** Creates the model of a key that does not exist at first. */
    public KeyModel() {}

    @Override
    public KeyValue initial() {
        return KeyValue.NONE;
    }

    @Override
    public Optional<KeyValue> step(KeyValue state, KeyCalls.Part input, KeyCalls.Nothing output) {
        return effect(state, input);
    }

    @Override
    public Optional<KeyValue> effect(KeyValue state, KeyCalls.Part input) {
        return run(state, input.steps());
    }

    private static Optional<KeyValue> run(KeyValue before, List<KeyStep> steps) {
        KeyValue kv = before;
        for (KeyStep step : steps) {
            switch (step) {
                case KeyStep.Write write -> kv = new KeyValue(kv.key(), write.value(), 1, 1,
                        kv.version() + 1, write.lease());
                case KeyStep.Remove _ -> kv = KeyValue.NONE;
                case KeyStep.RemoveLeased(long lease) -> kv = kv.lease() == lease
                        ? KeyValue.NONE
                        : kv;
                case KeyStep.Show(KeyValue shown) -> {
                    if (!kv.value().equals(shown.value()) || kv.version() != shown.version()
                            || kv.lease() != shown.lease()) {
                        return Optional.empty();
                    }
                }
                case KeyStep.Held(Compare compare) -> {
                    if (!compare.holds(kv)) {
                        return Optional.empty();
                    }
                }
            }
        }
        return Optional.of(kv);
    }
}
