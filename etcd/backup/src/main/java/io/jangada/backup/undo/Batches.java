// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.jangada.api.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Groups keys into transactions. No call tells the cluster's limits, so this learns them from the refusals. */
final class Batches {
    private final Consumer<List<KeyValue>> send;
    private final BiConsumer<KeyValue, Refused> leaveOut;
    private final List<KeyValue> waiting = new ArrayList<>();
    private long waitingBytes;
    /* These fit the defaults of --max-txn-ops and --max-request-bytes. */
    private int countMax = 128;
    private long bytesMax = 1 << 20;

    /**
     * Prepares the batches.
     *
     * @param send must have no effect if it throws {@link Refused}
     * @param leaveOut gets each key that the cluster refuses even alone
     */
    Batches(Consumer<List<KeyValue>> send, BiConsumer<KeyValue, Refused> leaveOut) {
        this.send = send;
        this.leaveOut = leaveOut;
    }

    void sendAll(KeyFile keys, LongConsumer meter) {
        keys.forEach(key -> {
            if (waiting.size() >= countMax || waitingBytes + key.getSerializedSize() > bytesMax) {
                flush();
            }
            waiting.add(key);
            waitingBytes += key.getSerializedSize();
            meter.accept(key.getSerializedSize());
        });
        flush();
    }

    private void flush() {
        send(List.copyOf(waiting));
        waiting.clear();
        waitingBytes = 0;
    }

    void sendInHalves(List<KeyValue> batch) {
        send(batch.subList(0, batch.size() / 2));
        send(batch.subList(batch.size() / 2, batch.size()));
    }

    private void send(List<KeyValue> batch) {
        if (batch.isEmpty()) {
            return;
        }
        try {
            send.accept(batch);
        } catch (Refused refused) {
            if (!dependsOnKeys(refused, batch)) {
                throw refused;
            }
            if (batch.size() == 1) {
                leaveOut.accept(batch.getFirst(), refused);
                return;
            }
            if (refused.reason() == Refused.Reason.TOO_MANY_OPERATIONS) {
                countMax = Math.min(countMax, batch.size() / 2);
            } else if (refused.reason() == Refused.Reason.TOO_LARGE) {
                bytesMax = Math.min(bytesMax, bytes(batch) / 2);
            }
            sendInHalves(batch);
        }
    }

    /* A put with a lease needs the right to write all keys of that lease (etcd: checkLeasePuts). */
    private static boolean dependsOnKeys(Refused refused, List<KeyValue> batch) {
        return switch (refused.reason()) {
            case TOO_MANY_OPERATIONS, TOO_LARGE -> true;
            case NO_PERMISSION -> batch.stream().anyMatch(key -> key.getLease() != 0);
            case NO_SPACE -> false;
        };
    }

    static long bytes(List<KeyValue> batch) {
        return batch.stream().mapToLong(KeyValue::getSerializedSize).sum();
    }
}
