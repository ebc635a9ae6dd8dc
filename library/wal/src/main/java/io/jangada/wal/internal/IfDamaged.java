// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.internal;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;

/**
 * What the damage of a small file means. Immutable.
 *
 * @param consequence completes the message "FILE is corrupt, so ...", and gives the remedy if the operator must act
 */
public record IfDamaged(boolean isFatal, String consequence) {
    /** For a file without a remedy. */
    public static final IfDamaged REFUSE = refuse("it cannot be used");
    private static final Logger LOGGER = System.getLogger(IfDamaged.class.getName());

    /** The file counts as missing, and the reader logs a warning. */
    public static IfDamaged ignore(String consequence) {
        return new IfDamaged(false, consequence);
    }

    /** The reader throws, because the file must not count as missing. */
    public static IfDamaged refuse(String consequence) {
        return new IfDamaged(true, consequence);
    }

    /** Throws or warns, because the file at {@code path} is damaged. */
    public void handle(Path path, String reason) throws IOException {
        String finding = path + " is corrupt (" + reason + ")";
        if (isFatal) {
            throw new IOException(finding + ", so " + consequence);
        }
        warn(finding);
    }

    void warn(String finding) {
        LOGGER.log(Level.WARNING, finding + ", so " + consequence);
    }
}
