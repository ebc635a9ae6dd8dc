// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** verification/archtest/deletions.md lists each method that deletes stored data, and each class that advises the user to. */
@Tag("slow")
class DeletionsPageTest {
    private static final Pattern PRODUCT = Pattern.compile(
            "io.jangada.(wal(?!.disk)|raftnode|network|client|mvcc|server|toolclient|backup|migrate|cli)(\\..*)?");
    /** The calls that delete, truncate or replace, and the helpers that leave the decision to their callers. */
    private static final Pattern DELETES = Pattern.compile(String.join("|",
            "Files\\.(delete|deleteIfExists|move)", "File\\.(delete|deleteOnExit|renameTo)",
            "\\w*Channel\\.truncate", "RandomAccessFile\\.setLength",
            "StandardOpenOption\\.TRUNCATE_EXISTING", "StandardCopyOption\\.REPLACE_EXISTING",
            "RocksDB\\.(destroyDB|dropColumnFamily|deleteRange)", "WriteBatch\\.deleteRange",
            "\\w*Backend\\.(clear|deleteAll)", "(File)?Disk\\.(delete|rename)", "LogReader\\.cut",
            "SegmentPreparer\\.remove", "Wal\\.(reset|discard|setAside)",
            "WalWriter\\.(reset|mark|writeNow)", "LogWriter\\.write", "GroupLoader\\.rewrite",
            "GroupData\\.(writeNow|replaceLog|discard|destroy)",
            "(SnapshotStore|SnapshotDirectory|FileSets|Remains|DiskSpace)\\.delete\\w*",
            "(SmallFile|AddressFile|TextCopies|ReleaseObjects)\\.delete",
            "DirectoryMove\\.(delete\\w*|empty|rename|setAside)"));
    /** The calls that make the application replace its data, and the wrappers that only forward them. */
    private static final Pattern DROPS = Pattern.compile(
            "(Directory|Working)State\\.load|(State|SessionState|Guarded|Timed)Machine\\.(initialize|restore|restoreFiles)");
    private static final Pattern LITERAL = Pattern.compile("\"(?:[^\"\\\\\n]++|\\\\.)*+\"");
    private static final Pattern ADVISES = Pattern.compile("(?i)" + String.join("|",
            "([:;,.]| and| or| then) (delete|empty|discard|destroy|wipe) (?!nothing)",
            "\\bmove [\\w ]+ away", "(with|use) (an )?empty (data |director|ones)",
            "restore a backup", "run `[\\w ]+--force"));
    private static final Pattern NAME = Pattern.compile("`([A-Z][\\w.]+)`");

    @Test
    void eachMethodThatDeletesIsListed() throws IOException {
        assertThat(names(rows("| method |"))).hasSameElementsAs(callersOf(DELETES));
    }

    @Test
    void eachCallThatReplacesAnApplicationsStateIsListed() throws IOException {
        assertThat(names(rows("| caller |"))).hasSameElementsAs(callersOf(DROPS));
    }

    private static List<String> callersOf(Pattern methods) {
        return House.CLASSES.stream()
                .filter(type -> PRODUCT.matcher(type.getPackageName()).matches())
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(call -> methods
                        .matcher(call.getTargetOwner().getSimpleName() + "." + call.getName())
                        .matches())
                .map(call -> call.getOriginOwner().getSimpleName() + "."
                        + call.getOrigin().getName().replace("<init>", "new"))
                .filter(methods.asMatchPredicate().negate()).distinct().sorted().toList();
    }

    @Test
    void eachAdviceIsListedWithATestThatFollowsIt() throws IOException {
        List<String> advising = new ArrayList<>();
        for (String product : List.of("library", "etcd", "integrations")) {
            for (Path file : Checkout.files(Checkout.ROOT.resolve(product))) {
                if (file.toUri().getPath().matches(".*/src/main/.*\\.java") && advises(file)) {
                    advising.add(String.valueOf(file.getFileName()).replace(".java", ""));
                }
            }
        }
        List<String[]> rows = rows("| class that prints the message |");
        NamedTests tests = NamedTests.read();

        assertThat(names(rows)).containsAll(advising);
        assertThat(rows).allMatch(row -> tests.checked(row[3]) > 0);
    }

    /* A command's description says what the command does, and gives no advice. */
    private static boolean advises(Path source) throws IOException {
        String code = Files.readString(source).replaceAll("\"\\s*\\+\\s*\"", "")
                .replaceAll("description = \".*", "");
        return LITERAL.matcher(code).results().map(MatchResult::group)
                .anyMatch(ADVISES.asPredicate());
    }

    private static List<String[]> rows(String head) throws IOException {
        return Stream
                .of(Files.readString(Checkout.ROOT.resolve("verification/archtest/deletions.md"))
                        .split("\n\n", -1))
                .filter(block -> block.startsWith(head)).flatMap(table -> table.lines().skip(2))
                .map(row -> row.split("\\|", -1)).toList();
    }

    private static List<String> names(List<String[]> rows) {
        return rows.stream().flatMap(row -> NAME.matcher(row[1]).results())
                .map(found -> found.group(1)).toList();
    }
}
