// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One change of one key. Immutable. */
public final class Event {
    private final EventType type;
    private final KeyValue keyValue;
    private final @Nullable KeyValue previous;
    /**
     * The position of the previous change in history; set if this event does not carry the previous
     * key-value.
     */
    private final @Nullable ChangeId previousChange;

    /** A new event. {@code previous} is the previous key-value, or null. */
    Event(EventType type, KeyValue keyValue, @Nullable KeyValue previous) {
        this(type, keyValue, previous, null);
    }

    /**
     * An event without the previous key-value, which was not read or is too large to keep. The
     * key's change before it was {@code previousChange}.
     */
    Event(EventType type, KeyValue keyValue, ChangeId previousChange) {
        this(type, keyValue, null, previousChange);
    }

    private Event(EventType type, KeyValue keyValue, @Nullable KeyValue previous,
            @Nullable ChangeId previousChange) {
        this.type = type;
        this.keyValue = keyValue;
        this.previous = previous;
        this.previousChange = previousChange;
    }

    /** The type of the change. */
    public EventType type() {
        return type;
    }

    /** The new key-value; for a deletion, only the key and the revision. */
    public KeyValue keyValue() {
        return keyValue;
    }

    /**
     * The key-value before this revision, if there was one. It is never from an earlier change of
     * the same revision. A put that creates the key has none, even if the same revision deleted the
     * key before (etcd: IsCreateEvent). A watcher that has not asked for it may still get it. A
     * watcher that has asked for it gets it, unless it is compacted or the revision has
     * {@linkplain WatchLimits too much data}.
     */
    public Optional<KeyValue> previous() {
        boolean creates = type == EventType.PUT
                && keyValue.createRevision() == keyValue.modRevision();
        return creates ? Optional.empty() : Optional.ofNullable(previous);
    }

    /** The revision of the change. */
    public long revision() {
        return keyValue.modRevision();
    }

    /** The previous change of the key, if the event knows it. */
    Optional<ChangeId> previousChange() {
        return Optional.ofNullable(previousChange);
    }

    int bytes() {
        KeyValue before = previous;
        return keyValue.key().size() + keyValue.value().size()
                + (before == null ? 0 : before.value().size());
    }

    Event withPrevious(Optional<KeyValue> before) {
        return new Event(type, keyValue, before.orElse(null), previousChange);
    }

    /** A copy without the value and the previous key-value, to save memory. */
    Event withoutValues() {
        return new Event(type, keyValue.keyOnly(), null, null);
    }

    @Override
    public String toString() {
        return type + " at " + revision() + " of a key of " + keyValue.key().size()
                + " bytes";
    }
}
