// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import com.google.protobuf.ByteString;
import io.jangada.api.auth.Permission;
import io.jangada.toolclient.output.ByteText;
import io.jangada.toolclient.output.CommandFailure;
import java.util.List;

/**
 * A key or a range of keys, as in the API.
 *
 * @param key the first key
 * @param end the first key after the range; empty for a single key, one zero byte for no upper limit
 */
public record KeyRange(ByteString key, ByteString end) {

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** The range that the flags {@code --prefix} and {@code --from-key} make of a key. */
    public enum Extent {
        /** The key alone, or the range up to a second argument. */
        AS_GIVEN,
        /** All keys with this prefix. */
        PREFIX,
        /** The key and all keys after it. */
        FROM_KEY;

        /**
         * The extent for these flags.
         *
         * @throws CommandFailure with the text {@code both} if both are set
         */
        public static Extent of(boolean prefix, boolean fromKey, String both) {
            if (prefix && fromKey) {
                throw CommandFailure.badArguments(both);
            }
            return prefix ? PREFIX : fromKey ? FROM_KEY : AS_GIVEN;
        }
    }

    /** The range for the arguments: a key, and optionally the end of the range, which is exclusive. */
    public static KeyRange of(List<String> arguments, Extent extent) {
        ByteString key = ByteText.encode(arguments.getFirst());
        return switch (extent) {
            case AS_GIVEN -> new KeyRange(key, arguments.size() < 2
                    ? ByteString.EMPTY
                    : ByteText.encode(arguments.get(1)));
            case PREFIX -> key.isEmpty()
                    ? new KeyRange(ZERO, ZERO)
                    : new KeyRange(key, prefixEnd(key));
            case FROM_KEY -> new KeyRange(key.isEmpty() ? ZERO : key, ZERO);
        };
    }

    /** The range of a permission. */
    static KeyRange of(Permission permission) {
        return new KeyRange(permission.getKey(), permission.getRangeEnd());
    }

    /** The first key after all keys with this prefix; one zero byte if there is none. */
    static ByteString prefixEnd(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        for (int i = end.length - 1; i >= 0; i--) {
            if (end[i] != (byte) 0xff) {
                end[i]++;
                return ByteString.copyFrom(end, 0, i + 1);
            }
        }
        return ZERO;
    }

    /** The range as text: {@code a}, {@code [a, b)} or {@code [a, <open ended>}. */
    public String described() {
        if (isSingle()) {
            return key.toStringUtf8();
        }
        return "[" + key.toStringUtf8() + ", "
                + (end.equals(ZERO) ? "<open ended>" : end.toStringUtf8() + ")");
    }

    /** The same. If the range is a prefix, adds that prefix. */
    String describedWithPrefix() {
        boolean isPrefix = !isSingle() && !end.equals(ZERO) && end.equals(prefixEnd(key));
        return described() + (isPrefix ? " (prefix " + key.toStringUtf8() + ")" : "");
    }

    /** Whether the range is a single key. */
    public boolean isSingle() {
        return end.isEmpty();
    }
}
