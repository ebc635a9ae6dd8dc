// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.FileName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.SplittableRandom;

/** Harms files of DEST, and tells the checks which refusals that excuses. */
record RandomFileFaults(BackupSite site, RestoreChecks checks, SplittableRandom random) {
    void damageOne() throws IOException {
        for (FileName file : chooseOne()) {
            try {
                site.damage(file.toString());
            } catch (NoSuchFileException _) {
                // Retention was faster.
            }
        }
    }

    void deleteOne() throws IOException {
        delete(chooseOne());
    }

    /** Deletes the files before the newest snapshot, as a lifecycle rule does. */
    void deleteOld(BackupHeader present) throws IOException {
        checks.loseOldFiles(present, () -> delete(oldFiles(present)));
    }

    /** Makes some files before the newest snapshot unreadable. */
    void archiveOld(BackupHeader present) throws IOException {
        checks.loseOldFiles(present, () -> oldFiles(present).stream()
                .limit(random.nextInt(1, 6)).forEach(site.readFaults::archive));
    }

    /** This excuses no refusal. */
    void cutDownloads() throws IOException {
        for (FileName.Kind kind : FileName.Kind.values()) {
            newestFirst(kind).stream().limit(2).forEach(site.readFaults::cutNextDownload);
        }
    }

    /* Prefers the newest files, on which the command depends. Empty if DEST has no file of the chosen kind. */
    private List<FileName> chooseOne() throws IOException {
        List<FileName> names = newestFirst(List.of(FileName.Kind.MANIFEST, FileName.Kind.SNAPSHOT,
                FileName.Kind.SEGMENT, FileName.Kind.SEGMENT).get(random.nextInt(4)));
        int skipped = random.nextBoolean() ? 0 : random.nextInt(10);
        if (names.isEmpty()) {
            return List.of();
        }
        FileName file = names.get(skipped % names.size());
        site.note("  of " + file);
        checks.damaged(file);
        return List.of(file);
    }

    private List<FileName> oldFiles(BackupHeader present) throws IOException {
        long base = newestFirst(FileName.Kind.MANIFEST).stream()
                .filter(file -> file.chain() == present.getChain()
                        && file.number() <= present.getNumber())
                .mapToLong(FileName::number).findFirst().orElse(0);
        site.note("  before number " + base + " of chain " + present.getChain());
        return site.names().stream().filter(file -> file.chain() < present.getChain()
                || (file.chain() == present.getChain() && file.number() < base)).toList();
    }

    private List<FileName> newestFirst(FileName.Kind kind) throws IOException {
        return site.names().reversed().stream().filter(name -> name.kind() == kind).toList();
    }

    private void delete(List<FileName> files) throws IOException {
        for (FileName file : files) {
            Files.deleteIfExists(site.dest.resolve(file.toString()));
        }
    }
}
