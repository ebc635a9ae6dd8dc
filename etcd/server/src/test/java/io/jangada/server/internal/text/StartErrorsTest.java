// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

class StartErrorsTest {

    @Test
    void messageNamesTheFileAndItsProblem() {
        assertThat(StartErrors.because(new FileAlreadyExistsException("/x/wal")))
                .hasMessage("FileAlreadyExistsException: /x/wal");
        assertThat(StartErrors.because(
                new FileSystemException("/x", null, "Read-only file system")))
                .hasMessage("/x: Read-only file system");
    }

    @Test
    void messageContainsEachCauseOnceInOneLine() {
        var cause = new IOException("the disk");

        assertThat(StartErrors.because(new IOException("cannot open: the disk", cause)))
                .hasMessage("cannot open: the disk");
        assertThat(StartErrors.because(new IOException("two\n  lines")))
                .hasMessage("two lines");
        assertThat(StartErrors.because(new IllegalStateException(new IOException("gone"))))
                .hasMessage("java.io.IOException: gone");
        assertThat(StartErrors.because(new IllegalStateException()))
                .hasMessage("IllegalStateException");
    }

    @Test
    void missingClassIsBlamedOnALibrary() {
        assertThat(
                StartErrors.because(new NoClassDefFoundError("com/google/protobuf/TypeRegistry")))
                .hasMessageContainingAll("too old", "TypeRegistry");
    }

    @Test
    void changedClassIsBlamedOnALibraryWithoutItsBytecode() {
        assertThat(StartErrors.because(new VerifyError(
                "Bad return type\nType 'com/google/protobuf/MapField'\nBytecode: 1bab")))
                .hasMessageContainingAll("too old", "Bad return type")
                .hasMessageNotContaining("1bab");
    }
}
