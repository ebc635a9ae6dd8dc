// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.print;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.output.TerminalText;
import java.io.PrintStream;

/**
 * Collects lines and writes them at once. Texts are UTF-8, and never {@linkplain TerminalText control a terminal}. Keys and values are
 * exact unless a terminal shows them. Used by one thread.
 */
public final class Lines {
    private final ByteString.Output gathered = ByteString.newOutput();
    private final boolean hex;
    /** The launcher sets the property if standard output is a terminal. */
    private final boolean isTerminal = Boolean.getBoolean("jangada.terminal");

    /**
     * No lines yet.
     *
     * @param hex whether keys and values become {@code \xNN}, and IDs hexadecimal
     */
    public Lines(boolean hex) {
        this.hex = hex;
    }

    /** Adds one line of text. */
    public Lines line(String text) {
        return write(ByteString.copyFromUtf8(TerminalText.line(text)));
    }

    /** The same after a tab. */
    public Lines indented(String text) {
        gathered.write('\t');
        return line(text);
    }

    /** Adds a line with a key, as it is or in hexadecimal. */
    public Lines key(ByteString key) {
        return isTerminal && !hex ? line(TerminalText.key(key)) : bytes(key);
    }

    /** The same for a value, which may have several lines. */
    public Lines bytes(ByteString value) {
        if (hex) {
            return line(GoText.hex(value));
        }
        return write(isTerminal ? ByteString.copyFromUtf8(TerminalText.value(value)) : value);
    }

    /** Adds bytes as they are, without a newline. */
    Lines raw(ByteString bytes) {
        byte[] all = bytes.toByteArray();
        gathered.write(all, 0, all.length);
        return this;
    }

    /** Adds a line with the key and one with the value. */
    public Lines pair(KeyValue pair) {
        return key(pair.getKey()).bytes(pair.getValue());
    }

    /** Adds a field; its value is printed as it is. */
    public Lines field(String name, Object value) {
        return line("\"" + name + "\" : " + value);
    }

    /** Adds a field with an unsigned number. */
    public Lines unsigned(String name, long value) {
        return field(name, Long.toUnsignedString(value));
    }

    /** Adds a field with the ID of a member or cluster. */
    public Lines member(String name, long id) {
        return hex ? field(name, GoText.id(id)) : unsigned(name, id);
    }

    /** Adds a field with the ID of a lease. */
    public Lines lease(String name, long id) {
        return field(name, hex ? GoText.lease(id) : id);
    }

    /** Adds a field with a text in quotes. */
    public Lines quoted(String name, String value) {
        return field(name, GoText.quoted(value));
    }

    /** Adds a field with bytes in quotes. */
    public Lines quoted(String name, ByteString value) {
        return field(name, GoText.quoted(value));
    }

    /** Adds the fields of a header; some headers have no revision. */
    public Lines header(ResponseHeader header) {
        member("ClusterID", header.getClusterId()).member("MemberID", header.getMemberId());
        if (header.getRevision() > 0) {
            field("Revision", header.getRevision());
        }
        return unsigned("RaftTerm", header.getRaftTerm());
    }

    /**
     * Adds the fields of a key-value.
     *
     * @param prefix comes before the names of the fields
     */
    public Lines pairFields(String prefix, KeyValue pair) {
        return quoted(prefix + "Key", pair.getKey())
                .field(prefix + "CreateRevision", pair.getCreateRevision())
                .field(prefix + "ModRevision", pair.getModRevision())
                .field(prefix + "Version", pair.getVersion())
                .quoted(prefix + "Value", pair.getValue())
                .lease(prefix + "Lease", pair.getLease());
    }

    /**
     * Writes all lines to {@code out}, and flushes it.
     *
     * @throws CommandFailure if the reader has closed {@code out}: so a command that runs for ever ends, too
     */
    public void writeTo(PrintStream out) {
        byte[] all = gathered.toByteString().toByteArray();
        out.write(all, 0, all.length);
        if (out.checkError()) {
            throw CommandFailure.alreadyTold();
        }
    }

    /** All lines as a text. */
    @Override
    public String toString() {
        return gathered.toByteString().toStringUtf8();
    }

    private Lines write(ByteString line) {
        raw(line);
        gathered.write('\n');
        return this;
    }
}
