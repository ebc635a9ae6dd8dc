// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.retention.ChainFacts;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.List;

/**
 * Deletes one chain on the operator's order.
 *
 * @param isForced whether the newest chain may go although its writer has recorded no stop
 */
public record Forgetting(ChainFiles files, Moments moments, boolean isForced) {
    /**
     * Deletes the chain with this number, and returns it as it was listed. A chain whose files are already gone no longer counts as lost.
     *
     * @throws CommandFailure if there is no such chain, if it may have a writer, or if no other chain can restore anything
     */
    public Chain run(long number) throws IOException {
        List<Coverage> all = Catalog.of(files, moments, 0).coverages();
        boolean isPromised = all.stream().flatMap(one -> one.retention().stream())
                .flatMap(facts -> facts.starts().stream())
                .anyMatch(start -> start.getChain() == number);
        Chain chain = isPromised
                ? files.chain(number, 0)
                : Catalog.of(files, moments, number).coverages().getFirst().chain();
        if (chain.denialOfEnd().isPresent()) {
            throw chain.denialOfEnd().orElseThrow();
        }
        if (chain.last().filter(
                last -> ChainFacts.of(last.header()).mayHaveWriter(moments.clock().millis()))
                .isPresent()) {
            throw CommandFailure
                    .error("a \"backup run\" process may still be writing chain " + chain.number()
                            + ". Stop that process first. If it was killed, wait three minutes");
        }
        if (all.stream()
                .allMatch(one -> one.chain().number() == chain.number() || one.spans().isEmpty())) {
            throw CommandFailure.error("refusing to delete chain " + chain.number()
                    + ", because no other chain in " + files.destination()
                    + " has a complete snapshot");
        }
        if (!isForced && all.getLast().chain().number() == chain.number() && chain.last()
                .filter(last -> ChainFacts.of(last.header()).writer().getHasStopped()).isEmpty()) {
            throw CommandFailure.error("refusing to delete chain " + chain.number()
                    + ", because it is the newest, and its \"backup run\" process has not recorded a stop."
                    + " The process may be waiting for its cluster. To delete the chain anyway, add --force");
        }
        files.forget(chain);
        return chain;
    }
}
