// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RangeStreamResponse;
import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.Request;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.client.Call;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.wire.EtcdWords;
import java.util.List;

/** Workers on one connection that read a long list. After each message of a stream, a worker gets a large value before it reads on. */
final class Lists {
    private static final Request.Range LIST = new Request.Range(Script.under("jobs/"), 0, 0,
            Request.Content.KEYS_AND_VALUES, Request.Consistency.LINEARIZABLE);
    private static final Request.Range LOOKUP = new Request.Range(Bytes.utf8("schema"));

    private Lists() {}

    static Job of(Script script) {
        Chance chance = script.chance();
        Job worker = done -> script.expecting(EtcdError.COMPACTED).client().open(
                KVGrpc.getRangeStreamMethod(),
                call -> read(script, call, done));
        RangeRequest order = EtcdWords.range(LIST).toBuilder()
                .setSortOrderValue(chance.between(0, 2))
                .setSortTargetValue(chance.between(0, 4)).setKeysOnly(chance.once(2))
                .setLimit(chance.below(20)).setMinModRevision(chance.below(2)).build();
        Job sorted = script.ask(KVGrpc.getRangeMethod(), order, found -> fits(order, found));
        return script.send(() -> script.batch("jobs/", chance.between(20, 100), 4_000, 0))
                .then(script.send(() -> script.put("schema", 40_000, 0)))
                .then(worker.copies(chance.between(1, 6)).beside(script.send(() -> LIST))
                        .beside(sorted))
                .then(script.send(() -> chance.once(2)
                        ? new Request.DeleteRange(LIST.range(), chance.once(2))
                        : new Request.Txn(List.of(),
                                chance.once(2)
                                        ? List.of(LIST)
                                        : List.of(LIST,
                                                new Request.DeleteRange(LIST.range(), false)),
                                List.of())));
    }

    private static boolean fits(RangeRequest request, RangeResponse found) {
        long count = request.getLimit() == 0
                ? found.getCount()
                : Math.min(request.getLimit(), found.getCount());
        return found.getKvsCount() == count && found.getKvsList().stream()
                .allMatch(one -> one.getValue().isEmpty() == request.getKeysOnly());
    }

    private static void read(Script script, Call<RangeRequest, RangeStreamResponse> call,
            Runnable done) {
        long callNanos = script.stage().nanos();
        boolean givesUp = script.chance().once(6);
        RangeResponse.Builder whole = RangeResponse.newBuilder();
        call.listen(part -> {
            whole.mergeFrom(part.getRangeResponse());
            call.pause();
            script.send(() -> LOOKUP).start(givesUp ? call::cancel : call::resume);
        }, status -> {
            if (status.isOk()) {
                script.recorder().add(script.client(), callNanos, LIST,
                        EtcdWords.response(whole.build(), whole.getHeader().getRevision()));
            }
            done.run();
        });
        call.send(EtcdWords.range(LIST));
    }
}
