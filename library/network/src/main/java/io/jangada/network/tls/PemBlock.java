// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * A block of a PEM file (RFC 7468). Immutable.
 *
 * @param type the label, such as {@code CERTIFICATE}
 * @param lines the lines between the two labels
 * @param isEnded false if the file ends inside the block
 */
record PemBlock(String type, List<String> lines, boolean isEnded) {

    static final String CERTIFICATE = "CERTIFICATE";
    static final String PRIVATE_KEY = "PRIVATE KEY";
    static final String BEGIN = "-----BEGIN ";
    private static final String END = "-----END ";
    private static final String DASHES = "-----";
    private static final int LINE_LENGTH = 64;

    PemBlock {
        lines = List.copyOf(lines);
    }

    /** The blocks of a file, in their order. Text between them is ignored. */
    static List<PemBlock> allOf(byte[] file) {
        List<PemBlock> blocks = new ArrayList<>();
        var lines = new String(file, StandardCharsets.ISO_8859_1).lines().map(String::strip)
                .iterator();
        while (lines.hasNext()) {
            String first = lines.next();
            if (!first.startsWith(BEGIN) || !first.endsWith(DASHES)) {
                continue;
            }
            String type = first.substring(BEGIN.length(), first.length() - DASHES.length());
            List<String> inside = new ArrayList<>();
            boolean isEnded = false;
            while (!isEnded && lines.hasNext()) {
                String line = lines.next();
                isEnded = line.startsWith(END + type + DASHES);
                if (!isEnded) {
                    inside.add(line);
                }
            }
            blocks.add(new PemBlock(type, inside, isEnded));
        }
        return blocks;
    }

    /** The text of a block with {@code content}. */
    static String text(String type, byte[] content) {
        return BEGIN + type + DASHES + "\n"
                + Base64.getMimeEncoder(LINE_LENGTH, new byte[]{'\n'}).encodeToString(content)
                + "\n" + END + type + DASHES + "\n";
    }

    /** Whether this is a key in PKCS#8 or in OpenSSL's older form (RFC 1421) with a password. */
    boolean isEncrypted() {
        return type.startsWith("ENCRYPTED ") || lines.stream()
                .anyMatch(line -> line.startsWith("Proc-Type:") && line.endsWith("ENCRYPTED"));
    }

    /** The decoded bytes, without header lines. */
    byte[] content() throws IOException {
        if (!isEnded) {
            throw new IOException(END + type + DASHES + " is missing");
        }
        var text = new StringBuilder();
        lines.stream().filter(line -> !line.contains(":"))
                .forEach(line -> text.append(line.replace(" ", "").replace("\t", "")));
        try {
            return Base64.getDecoder().decode(text.toString());
        } catch (IllegalArgumentException e) {
            throw new IOException("not Base64: " + e.getMessage(), e);
        }
    }
}
