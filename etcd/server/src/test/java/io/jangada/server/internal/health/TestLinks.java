// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.server.internal.health.PeerTrials.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Connections whose trials end when the test says so. */
final class TestLinks implements PeerTrials.Links {
    static final Link FIRST = new Link(2, 1);

    final List<CompletableFuture<Optional<String>>> begun = new ArrayList<>();
    final List<Long> asked = new ArrayList<>();
    List<Link> open = List.of(FIRST);
    String setup = "first files";

    @Override
    public List<Link> open() {
        return open;
    }

    @Override
    public Object setup() {
        return setup;
    }

    @Override
    public CompletableFuture<Optional<String>> tryConnection(long peer) {
        begun.add(new CompletableFuture<>());
        return begun.getLast();
    }

    @Override
    public void askToTry(long peer) {
        asked.add(peer);
    }

    /** Ends the last trial; it passes if {@code failure} is empty. */
    void end(String failure) {
        begun.getLast().complete(Optional.of(failure).filter(text -> !text.isEmpty()));
    }
}
