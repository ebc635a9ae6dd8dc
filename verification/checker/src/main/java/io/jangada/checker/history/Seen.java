// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

import java.util.function.Consumer;

/** Finds all versions of keys that clients saw. Pure functions. */
public final class Seen {
    private Seen() {}

    /**
     * Calls {@code each} for every version in the responses and events of {@code history}, but not
     * for deletions.
     */
    public static void versions(History history, Consumer<KeyValue> each) {
        for (Operation operation : history.operations()) {
            versions(operation.response(), each);
        }
        for (Watch watch : history.watches()) {
            for (WatchResponse response : watch.responses()) {
                if (response instanceof WatchResponse.Events told) {
                    told.events().forEach(event -> versions(event, each));
                }
            }
        }
    }

    /** Calls {@code each} for every version in {@code response}. */
    public static void versions(Response response, Consumer<KeyValue> each) {
        switch (response) {
            case Response.Range range -> range.kvs().forEach(each);
            case Response.Put put -> ifPresent(put.prevKv(), each);
            case Response.DeleteRange delete -> delete.prevKvs().forEach(each);
            case Response.Txn txn -> txn.responses().forEach(part -> versions(part, each));
            case Response.Compact _ -> {
            }
            case Response.LeaseGrant _ -> {
            }
            case Response.LeaseRevoke _ -> {
            }
            case Response.LeaseKeepAlive _ -> {
            }
            case Response.Refused _ -> {
            }
            case Response.Unknown _ -> {
            }
        }
    }

    private static void versions(Event event, Consumer<KeyValue> each) {
        if (event.kind() == Event.Kind.PUT) {
            each.accept(event.kv());
        }
        ifPresent(event.prevKv(), each);
    }

    private static void ifPresent(KeyValue kv, Consumer<KeyValue> each) {
        if (kv.isPresent()) {
            each.accept(kv);
        }
    }
}
