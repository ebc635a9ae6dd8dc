// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.backup.undo.KeyMarks.Mark;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyMarksTest {
    @Test
    void keepsEachMarkWhileTheTableGrows(@TempDir Path folder) throws IOException {
        try (KeyMarks marks = new KeyMarks(folder)) {
            for (int i = 0; i < 600; i += 2) {
                assertThat(marks.add(key(i), Mark.CREATED)).isTrue();
                assertThat(marks.add(key(i), Mark.CREATED)).isFalse();
                assertThat(marks.add(key(i / 2), Mark.CHANGED)).isTrue();
            }

            for (int i = 0; i < 600; i++) {
                assertThat(marks.has(key(i), Mark.CREATED)).isEqualTo(i % 2 == 0);
                assertThat(marks.has(key(i), Mark.CHANGED)).isEqualTo(i < 300);
            }
        }
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("/k/" + number);
    }
}
