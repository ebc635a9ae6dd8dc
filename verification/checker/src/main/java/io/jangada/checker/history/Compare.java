// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

/**
 * A condition of a transaction. Immutable.
 *
 * @param range the keys, which must all satisfy the condition; an interval without keys counts
 *     as one missing key
 * @param target the field of the key that is compared
 * @param relation the relation that must hold
 * @param number the operand for a version, a revision or a lease
 * @param value the operand for a value
 */
public record Compare(KeyRange range, Target target, Relation relation, long number, Bytes value) {
    /** The field of a key that a condition compares. */
    public enum Target {
        /** The number of writes since the key's creation. */
        VERSION,
        /** The revision of the key's creation. */
        CREATE,
        /** The revision of the key's last write. */
        MOD,
        /** The key's value. The condition is never true for a missing key. */
        VALUE,
        /** The key's lease. */
        LEASE
    }

    /** The relation between the key's field and the operand. */
    public enum Relation {
        /** The field equals the operand. */
        EQUAL,
        /** The field is greater than the operand. */
        GREATER,
        /** The field is less than the operand. */
        LESS,
        /** The field differs from the operand. */
        NOT_EQUAL;

        boolean holds(int comparison) {
            return switch (this) {
                case EQUAL -> comparison == 0;
                case GREATER -> comparison > 0;
                case LESS -> comparison < 0;
                case NOT_EQUAL -> comparison != 0;
            };
        }
    }

    /** Returns a condition on a number of one key. */
    public static Compare number(Bytes key, Target target, Relation relation, long number) {
        return new Compare(KeyRange.of(key), target, relation, number, Bytes.EMPTY);
    }

    /** Returns a condition on the value of one key. */
    public static Compare value(Bytes key, Relation relation, Bytes value) {
        return new Compare(KeyRange.of(key), Target.VALUE, relation, 0, value);
    }

    /**
     * Whether {@code kv} satisfies the condition. For a missing key, pass {@link KeyValue#NONE}.
     */
    public boolean holds(KeyValue kv) {
        return switch (target) {
            case VERSION -> relation.holds(Long.compare(kv.version(), number));
            case CREATE -> relation.holds(Long.compare(kv.createRevision(), number));
            case MOD -> relation.holds(Long.compare(kv.modRevision(), number));
            case LEASE -> relation.holds(Long.compare(kv.lease(), number));
            case VALUE -> kv.isPresent() && relation.holds(kv.value().compareTo(value));
        };
    }
}
