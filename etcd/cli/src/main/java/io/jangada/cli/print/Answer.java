// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.print;

import com.google.protobuf.Message;
import io.jangada.toolclient.output.CommandFailure;

/**
 * The output of a command. Each format of {@code --write-out} has a method. If etcdctl does not support a format for this output, the
 * command fails with exit code 4.
 */
public interface Answer {
    /** The output for people and shells. */
    void simple(Lines lines);

    /** A value that {@link GoJson} can write. */
    Object json();

    /** The same for {@code --hex}. As in etcdctl, this only affects the IDs of members and clusters. */
    default Object hexJson() {
        return json();
    }

    /** The output for {@code protobuf}: the response, if {@link #json} is one. */
    default Message protobuf() {
        if (json() instanceof Message response) {
            return response;
        }
        throw unsupported("protobuf");
    }

    /** One line for each field: {@code "Name" : value}. */
    default void fields(Lines ignored) {
        throw unsupported("fields");
    }

    /** Rows with headings. */
    default Table table() {
        throw unsupported("table");
    }

    private static CommandFailure unsupported(String format) {
        return CommandFailure.badFeature(format + " not supported as output format");
    }
}
