// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.pem.internal;

import java.io.IOException;
import java.util.Base64;
import java.util.List;

/**
 * A block of a PEM file (RFC 7468). Immutable.
 *
 * @param type the label, such as {@code CERTIFICATE}
 * @param lines the lines between the two labels
 * @param isEnded false if the file ends inside the block
 */
public record PemBlock(String type, List<String> lines, boolean isEnded) {

    public static final String CERTIFICATE = "CERTIFICATE";
    public static final String PRIVATE_KEY = "PRIVATE KEY";
    static final String BEGIN = "-----BEGIN ";
    static final String END = "-----END ";
    static final String DASHES = "-----";
    private static final int LINE_LENGTH = 64;

    /** Copies the lines. */
    public PemBlock {
        lines = List.copyOf(lines);
    }

    /** The text of a block with {@code content}. */
    public static String text(String type, byte[] content) {
        return BEGIN + type + DASHES + "\n"
                + Base64.getMimeEncoder(LINE_LENGTH, new byte[]{'\n'}).encodeToString(content)
                + "\n" + END + type + DASHES + "\n";
    }

    /** Whether the label names a private key of any form, even one that {@link KeyDecoder} refuses. */
    public boolean isPrivateKey() {
        return type.endsWith(PRIVATE_KEY);
    }

    /** Whether a password protects this key, in PKCS#8 or in OpenSSL's older form (RFC 1421). */
    public boolean isEncrypted() {
        return type.startsWith("ENCRYPTED ") || lines.stream()
                .anyMatch(line -> line.startsWith("Proc-Type:") && line.endsWith("ENCRYPTED"));
    }

    /** The decoded bytes, without header lines. */
    public byte[] content() throws IOException {
        if (!isEnded) {
            throw new IOException(END + type + DASHES + " is missing");
        }
        var text = new StringBuilder();
        lines.stream().filter(line -> !line.contains(":"))
                .forEach(line -> text.append(line.replace(" ", "").replace("\t", "")));
        try {
            return Base64.getDecoder().decode(text.toString());
        } catch (IllegalArgumentException e) {
            throw new IOException("a PEM block is not valid Base64: " + e.getMessage(), e);
        }
    }
}
