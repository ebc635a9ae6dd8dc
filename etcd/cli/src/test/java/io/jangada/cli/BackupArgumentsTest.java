// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistyped backup commands get one line, and leave nothing behind. */
class BackupArgumentsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            run @/b --keep 7                     | --keep is "7", but must be a duration of at least 1s
            run @/b --accept-loss-before 1d      | --accept-loss-before is "1d", but must be a time between 1970 and now
            run @/b --accept-loss-before 2999-01-01T00:00:00Z | but must be a time between 1970 and now
            run @/b --keep 3m                    | --keep is 3m, but must be at least --snapshot-interval, which is 6h
            run @/b --max-lag 0                  | --max-lag is "0"
            run @/b --temp-dir @/none            | none is not a directory
            run @/none                           | none does not exist: mount its volume, or create it with mkdir
            run gs://bucket                      | "gs://bucket"
            list @/none                          | none does not exist
            verify @                             | has no backup
            restore @ --at noon                  | --at "noon" is neither a revision nor a time
            restore @ --to-file @                | already exists
            restore @ --to-file @/f              | has no backup
            restore @ --to-file @/f --name m1    | --name has no effect with --to-file
            restore @ --to-file @/f --bump-revision 5 --mark-compacted | the file's revision is already bumped
            restore @ --bump-revision 5          | --mark-compacted is required
            restore @ --data-dir @/..            | is not empty
            restore @ --at 7 --initial-cluster a=http://a:1,b=http://b:1 | write one file with --to-file
            restore @ --keep-revisions --at 10m --initial-cluster a=http://a:1,b=http://b:1 | each member would restore a different point in time
            """)
    void isRefused(String arguments, String reason, @TempDir Path folder) {
        Program.Result result = Program.here(Stream.of(("backup " + arguments).split(" ", -1))
                .map(word -> word.replace("@", folder.toString())).toArray(String[]::new));

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output()).contains(reason).hasLineCount(1);
        assertThat(folder).isEmptyDirectory();
    }
}
