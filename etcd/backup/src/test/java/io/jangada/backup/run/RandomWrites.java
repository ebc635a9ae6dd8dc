// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.grpc.Status;
import io.jangada.toolclient.reader.Calls;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;

/** Sends random requests to a source, and adds each state to its history. */
record RandomWrites(ModelledSource source, SourceHistory history, InstantSource clock,
        SplittableRandom random) {

    static final int GROUPS = 4;
    private static final int LEASES = 8;

    void put(String key) {
        change(() -> source.put(key));
    }

    void sendSome() {
        for (int count = random.nextInt(20); count > 0; count--) {
            change(this::sendRequest);
        }
    }

    void change(Runnable request) {
        long sentMillis = clock.millis();
        request.run();
        history.add(source.state(), sentMillis);
    }

    private void sendRequest() {
        long id = 1L + random.nextInt(LEASES);
        long lease = source.state().leases().containsKey(id) ? id : 0;
        int group = random.nextInt(GROUPS);
        List<String> keys = random.ints(random.nextInt(1, 4), 0, 5).distinct()
                .mapToObj(key -> group + "/" + key).toList();
        switch (random.nextInt(16)) {
            case 0 -> Calls.unless(Status.Code.OUT_OF_RANGE, () -> {
                source.compact(Math.max(1, source.state().revision() - random.nextInt(6)));
                return true;
            });
            case 1 -> source.addOrDeleteUser("user" + group);
            case 2, 3, 4 -> {
                if (lease == 0) {
                    source.grant(id, ModelledSource.TTL_SECONDS + random.nextInt(1_000));
                } else {
                    source.revoke(id);
                }
            }
            case 5, 6 -> source.txn(keys, List.of(), 0);
            case 7, 8 -> source.txn(List.of((group + 1) + "/"), keys, lease);
            default -> source.txn(List.of(), keys, lease);
        }
    }
}
