// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.RaftNode;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The host's own threads complete the futures; {@code publishOn} moves further work off them. */
@RestController
class CounterController {
    private final RaftNode<Long> node;
    private final Counter counter;

    CounterController(RaftNode<Long> node, Counter counter) {
        this.node = node;
        this.counter = counter;
    }

    @PostMapping("/add/{number}")
    Mono<ResponseEntity<String>> add(@PathVariable("number") long number) {
        return Mono.fromFuture(() -> node.propose(Bytes.utf8(Long.toString(number))))
                .publishOn(Schedulers.parallel()).map(CounterController::added);
    }

    @GetMapping("/count")
    Mono<ResponseEntity<String>> count() {
        return Mono.fromFuture(() -> node.<Long>read(Consistency.LINEARIZABLE, counter::count))
                .publishOn(Schedulers.parallel()).map(CounterController::counted);
    }

    private static ResponseEntity<String> added(ProposalResult<Long> result) {
        return switch (result) {
            case ProposalResult.Applied<Long> applied -> ResponseEntity.ok("" + applied.result());
            case ProposalResult.Refused<Long> refused ->
                ResponseEntity.status(503).body("not added: " + refused.reason());
            case ProposalResult.Unknown<Long> unknown ->
                ResponseEntity.status(504).body("may have been added: " + unknown.cause());
        };
    }

    private static ResponseEntity<String> counted(QueryResult<Long> result) {
        return switch (result) {
            case QueryResult.Answered<Long> answered -> ResponseEntity.ok("" + answered.value());
            case QueryResult.Refused<Long> refused ->
                ResponseEntity.status(503).body("not read: " + refused.reason());
        };
    }
}
